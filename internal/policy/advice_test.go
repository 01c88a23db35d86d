package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
)

func TestAdvice_SaysWhereARouteLimitBelongs(t *testing.T) {
	wantErrors(t, map[string]string{
		"projects: {" + billing.String() + ": {routes: {/a: {requests_per_minute: 5}}}}": "1: they apply to every project on that plan",
		"routes: {/login: {auth: off, requests_per_minute: 5}}":                          "1: for a public route, set ip_requests_per_minute here",
	})
}

func TestAdvice_RestoresSuspensionAfterEntryIsDeleted(t *testing.T) {
	original := parse(t, inProject("suspended: fully"))
	warnings := parse(t, "{}").unblockedWarnings(original)
	const want = "restore the entry, or set unlisted_projects: deny, which refuses all unlisted projects, even their lock holders"
	if len(warnings) != 1 || !strings.Contains(warnings[0].Error(), want) {
		t.Fatalf("deleting an entry: got warnings %q, want %q", warnings, want)
	}

	if !original.Project(billing).Denied || original.Project(other).Denied {
		t.Error("restoring the entry: the project is admitted or another one is denied, want only this one refused")
	}
	if denying := parse(t, denyUnlisted); !denying.Project(billing).Denied || !denying.Project(other).Denied {
		t.Error("denying unlisted projects: one of them is admitted, want both refused")
	}
}

// An unlisted project may have been removed on purpose. Adding an entry would readmit it, so that advice must be conditional.
func TestAdvice_DoesNotReadmitAnUnlistedProject(t *testing.T) {
	key, err := auth.Mint(make([]byte, 32), auth.Grant{Kind: auth.ServiceRole, Project: billing, KeyID: "a"})
	if err != nil {
		t.Fatal(err)
	}

	for text, want := range map[string]string{
		"routes: {/a: {auth: {roles: [anon], projects: [" + billing.String() + "]}}}": "if all its keys should work, add it to projects",
		"projects: {" + other.String() + ": {revoked_keys: [" + key + "]}}":           "if that project already has an entry",
	} {
		p := parse(t, denyUnlisted+text)
		if got := strings.Join(p.Warnings(), "\n"); !strings.Contains(got, want) || !p.Project(billing).Denied {
			t.Errorf("got warnings %q and denied=%t, want %q and a denied project", got, p.Project(billing).Denied, want)
		}
	}
}

func TestAdvice_SaysWhatANewRouteChanges(t *testing.T) {
	var tooMany strings.Builder
	for i := range maxRoutes + 1 {
		fmt.Fprintf(&tooMany, "  /%d: {}\n", i)
	}
	wantErrors(t, map[string]string{
		"routes:\n" + tooMany.String():                                          "10002: a prefix applies to every path below it",
		"routes: {/: {auth: required}, GET /a/*: {auth: required, cors: none}}": "1: or add a plain route for this path",
	})
}
