package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestParse_ReadsEveryTextEncoding(t *testing.T) {
	for name, text := range testkit.SavedForms(inProject("name: Müller")) {
		if got := parse(t, text).Project(billing).Name; got != "Müller" {
			t.Errorf("file saved as %s: got name %q, want Müller", name, got)
		}
	}
}

func TestParse_ExplainsWhitespaceEncodingAndMarkdownErrors(t *testing.T) {
	wantErrors(t, map[string]string{
		inProject("name: a\n\tsuspended: true"):                           "4: tab",
		inProject("revoked_keys:\n    \t- a"):                             "4: tab",
		inProject("name: a\n    suspended:\u00a0true\n    max_leases: 1"): "4: no-break space",
		"```yaml\n{}\n```":                    "1: Markdown",
		inProject("name: M\xfcller"):          "3: save the whole file as UTF-8",
		"default:\n\u00a0\u00a0max_leases: 1": "2: no-break space",

		"routes:\n  /admin:\u00a0\n    auth: deny": "2: no-break space",
	})
}

func TestParse_Aliases(t *testing.T) {
	got := parse(t, `
x-leaked: &leaked [a, &b b]
plans:
  free: &free {locks_per_minute: 1, max_leases: 2, holder_reserve: 3}
  pro: &pro {<<: *free, max_leases: 4}
`+inProject("{<<: [*pro, *free], locks_per_minute: 5, revoked_keys: *leaked, name: *b}")).Project(billing)
	if got.LocksPerMinute != 5 || got.MaxLeases != 4 || got.HolderReserve != 3 || !got.Revoked("a") || got.Name != "b" {
		t.Errorf("got project %+v, want 5 locks per minute, 4 leases, a reserve of 3, key a revoked and the name b", got)
	}
}

func TestParse_LimitsAliasExpansion(t *testing.T) {
	var billions strings.Builder
	for i := range 10 {
		fmt.Fprintf(&billions, "x-%d: &%[1]d {<<: [%s]}, ", i+1, strings.Repeat(fmt.Sprintf("*%d, ", i), 10))
	}
	wantErrors(t, map[string]string{
		"default: &a {<<: [*a, *a]}":                                       "1: includes itself",
		"{x-0: &0 {max_leases: 1}, " + billions.String() + "default: *10}": "1: aliases expand to more than",
	})
}

func TestRevokedKeys_RevokeIntendedKeyDespiteBadFormatting(t *testing.T) {
	key := func(project uuid.UUID, id string) string {
		key, err := auth.Mint(make([]byte, 32), auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id})
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	for _, test := range []struct{ item, revoked, warning string }{
		{"key_0", "key_0", ""},
		{key(billing, "key_0"), "key_0", `write "key_0" instead`},
		{"Bearer " + key(billing, "key_0")[3:] + ", key_1", "key_0|key_1", "a key, not its id"},
		{key(other, "key_0"), "other's key_0", "this key belongs to project " + other.String()},
		{key(billing, ""), "", "still works"},
		{key(billing, "key_0")[:60], "", "revokes nothing"},
		{"key_0, key_1", "key_0|key_1", "2 key ids"},
		{"key_0 key_1", "key_0|key_1", "2 key ids"},
		{"key_0\n      - ci", "key_0|ci", "2 key ids"},
		{"key_0,", "key_0", "stray"},
		{"“key_0”\u00a0", "key_0", "stray"},
		{"ci old", "ci old", "is read as one"},
		{`"ci old"`, "ci old", ""},
	} {
		policy := parse(t, inProject("revoked_keys:\n    - "+test.item))
		var revoked []string
		for _, id := range []string{"key_0", "key_1", "ci", "ci old"} {
			if policy.Project(billing).Revoked(id) {
				revoked = append(revoked, id)
			}
			if policy.Project(other).Revoked(id) {
				revoked = append(revoked, "other's "+id)
			}
		}
		warning := strings.Join(policy.Warnings(), "\n")
		if strings.Join(revoked, "|") != test.revoked || policy.Project(billing).Revoked("") {
			t.Errorf("item %q: got revoked keys %q, want %q", test.item, revoked, test.revoked)
		}
		if !strings.Contains(warning, test.warning) || strings.HasPrefix(warning, "policy.yaml:4") != (test.warning != "") || strings.Contains(warning, "eyJ") {
			t.Errorf("item %q: got warning %q, want %q without the key itself", test.item, warning, test.warning)
		}
	}
}
