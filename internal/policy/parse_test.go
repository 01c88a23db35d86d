package policy

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/uuid"
)

// inProject returns a policy with the given lines in a project, starting at line 3.
func inProject(lines string) string {
	return "projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:\n    " + lines + "\n"
}

func TestParse_Errors(t *testing.T) {
	const (
		project  = "policy.yaml:3: projects.6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11."
		number   = "locks_per_minute: must be a whole number from 1 to 1000000000, not "
		text     = "must be text (in quotes if necessary), not "
		notAnID  = ": not a project id; use a UUID in its 36-character form, and put a name in the name field, as in UUID: {name: shop}"
		unknown  = ": unknown field; check its spelling and indentation: here you can use "
		longName = "name: must be at most 100 printable characters"
	)
	tests := map[string]struct{ text, want string }{
		"fraction":                        {inProject("locks_per_minute: 1.5"), project + number + "1.5"},
		"float without fraction":          {inProject("locks_per_minute: 600.0"), project + number + "600.0"},
		"exponent":                        {inProject("locks_per_minute: 1e3"), project + number + "1e3"},
		"number with unit":                {inProject("locks_per_minute: 600/min"), project + number + `the text "600/min"`},
		"hexadecimal number":              {inProject("locks_per_minute: 0x10"), project + number + "0x10"},
		"zero":                            {inProject("locks_per_minute: 0"), project + number + "0"},
		"one above the maximum":           {inProject("locks_per_minute: 1000000001"), project + number + "1000000001"},
		"more than 64 bits":               {inProject("locks_per_minute: 18446744073709551617"), project + number + "18446744073709551617"},
		"missing number":                  {inProject("locks_per_minute:"), project + number + "nothing"},
		"list for a number":               {inProject("locks_per_minute: [1]"), project + number + "a list"},
		"mapping for a number":            {inProject("locks_per_minute: {a: 1}"), project + number + "a mapping"},
		"unknown alias":                   {inProject("locks_per_minute: *5\n") + "x: &5 7\n", "policy.yaml:3: invalid YAML: unknown anchor '5' referenced"},
		"default out of range":            {"default:\n  locks_per_minute: 0", "policy.yaml:2: default." + number + "0"},
		"zero forwarded requests":         {inProject("requests_per_minute: 0"), project + "requests_per_minute: must be a whole number from 1 to 1000000000, not 0"},
		"unknown when_store_unavailable":  {inProject("when_store_unavailable: wait"), project + `when_store_unavailable: must be allow or refuse, not the text "wait"`},
		"boolean when_store_unavailable":  {"default: {when_store_unavailable: true}", "policy.yaml:1: default.when_store_unavailable: must be allow or refuse, not true"},
		"unknown field":                   {inProject("lock_per_minute: 1"), project + "lock_per_minute: unknown field; did you mean locks_per_minute?"},
		"lock requests spelled out":       {inProject("lock_requests_per_minute: 1"), project + "lock_requests_per_minute: unknown field; did you mean locks_per_minute?"},
		"field in upper case":             {inProject("Name: a"), project + "Name: unknown field; did you mean name?"},
		"unknown section":                 {"\nproject: {}", "policy.yaml:2: project: unknown field; did you mean projects?"},
		"key with line break":             {`"a\nb": 1`, `"policy.yaml:1: a\nb"` + unknown + "blocked_ips, compress, default, error_format, issuers, plans, projects, rate_limit_reset, response_headers, routes, send_plan, send_real_ip or unlisted_projects"},
		"list as key":                     {"? [a]\n: 1", "policy.yaml:1: : keys must be text, not a list"},
		"alias as key":                    {"default: &projects {}\n*projects : {}", "policy.yaml:2: projects: keys must be text, not an alias; write the value out"},
		"duplicate field":                 {inProject("name: a\n    name: b"), "policy.yaml:4: projects.6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11.name: duplicate of line 3; merge the two into one"},
		"duplicate section":               {"projects: {}\ndefault: {}\nprojects: {}", "policy.yaml:3: projects: duplicate of line 1; merge the two into one"},
		"duplicate project":               {inProject("name: a") + "  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {}", "policy.yaml:4: projects.6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: duplicate of line 2; merge the two into one"},
		"duplicate project in upper case": {inProject("name: a") + "  6F1C1A52-8a53-4c2b-9a0e-0d3d6d0f4a11: {}", "policy.yaml:4: projects.6F1C1A52-8a53-4c2b-9a0e-0d3d6d0f4a11: duplicate of line 2; merge the two into one"},
		"project name as id":              {"projects:\n  billing: {}", "policy.yaml:2: projects.billing" + notAnID},
		"project id without hyphens":      {"projects:\n  6f1c1a528a534c2b9a0e0d3d6d0f4a11: {}", "policy.yaml:2: projects.6f1c1a528a534c2b9a0e0d3d6d0f4a11" + notAnID},
		"project id in braces":            {"projects:\n  '{6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11}': {}", "policy.yaml:2: projects.{6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11}" + notAnID},
		"project id with invalid letter":  {"projects:\n  zf1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {}", "policy.yaml:2: projects.zf1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11" + notAnID},
		"text for a project":              {"projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: x", "policy.yaml:2: projects.6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: must be a mapping, not the text \"x\""},
		"list of projects":                {"projects: [a]", "policy.yaml:1: projects: must be a mapping, not a list"},
		"projects with null tag":          {"projects: !!null x", "policy.yaml:1: projects: must be a mapping, not x"},
		"number as name":                  {inProject("name: 12"), project + "name: " + text + "12"},
		"date as name":                    {inProject("name: 2026-01-02"), project + "name: " + text + "2026-01-02"},
		"name with line break":            {inProject(`name: "a\nb"`), project + "name: has the invisible character U+000A, which logs and metrics can't show; write the name without it"},
		"name of 101 characters":          {inProject("name: " + strings.Repeat("ü", 101)), project + longName},
		"suspended without value":         {inProject("suspended:"), project + "suspended: must be fully, partly or false, not nothing"},
		"suspended as text":               {inProject(`suspended: "true"`), project + `suspended: must be fully, partly or false, not the text "true"`},
		"suspended as yes":                {inProject("suspended: yes"), project + `suspended: must be fully, partly or false, not the text "yes"`},
		"suspended as 1":                  {inProject("suspended: 1"), project + "suspended: must be fully, partly or false, not 1"},
		"revoked key without list":        {inProject("revoked_keys: a"), project + `revoked_keys: must be a list of key ids, as in [key_1], not the text "a"`},
		"empty revoked key":               {inProject(`revoked_keys: [a, ""]`), project + "revoked_keys: empty key id; write the id, or remove it"},
		"null revoked key":                {inProject("revoked_keys: [~]"), project + "revoked_keys: " + text + "nothing"},
		"number as revoked key":           {inProject("revoked_keys: [12]"), project + "revoked_keys: " + text + "12"},
		"list as revoked key":             {inProject("revoked_keys: [[a]]"), project + "revoked_keys: " + text + "a list"},
		"second document":                 {"default: {}\n---\nprojects: {}", "policy.yaml:2: second YAML document; merge the two, without --- between them"},
		"second document, empty":          {"default: {}\n---\n", "policy.yaml:2: second YAML document; merge the two, without --- between them"},
		"first document, empty":           {"---\n# managed\n---\ndefault: {}", "policy.yaml:3: second YAML document; merge the two, without --- between them"},
		"all documents empty":             {"---\n# managed\n---\n", "policy.yaml: empty policy; write {} if every project should have the defaults"},
		"second document after ...":       {"default: {}\n...\nprojects: {}", "policy.yaml:3: second YAML document; merge the two, without ... or --- between them"},
		"second document, invalid":        {"default: {}\n---\n[", "policy.yaml:4: invalid YAML: did not find expected node content"},
		"empty file":                      {"", "policy.yaml: empty policy; write {} if every project should have the defaults"},
		"only comments":                   {"# default:\n#   locks_per_minute: 5\n", "policy.yaml: empty policy; write {} if every project should have the defaults"},
		"empty document":                  {"---\n", "policy.yaml: empty policy; write {} if every project should have the defaults"},
		"text":                            {"600", "policy.yaml:1: not a policy: it has no fields"},
		"list":                            {"- a", "policy.yaml:1: must be a mapping, not a list"},
		"tab":                             {"default:\n\tlocks_per_minute: 1", "policy.yaml:2: invalid YAML: the line is indented with a tab; use spaces"},
		"long line":                       {inProject("revoked_keys: [" + strings.Repeat("a,", maxLine/2) + "]"), "policy.yaml:3: line longer than 65536 bytes; put each list item on its own line"},
		"too many values":                 {inProject("revoked_keys:\n" + strings.Repeat("    - a\n", maxValues/2)), "policy.yaml:524290: the file has more than 1048576 values; make it smaller"},
		"too many lines":                  {strings.Repeat("\n", maxValues+1), "policy.yaml:1048577: the file has more than 1048576 values; make it smaller"},
		"several errors":                  {inProject("name: 1\n    suspended: 2") + "defaults: 3", project + "name: " + text + "1\npolicy.yaml:4: projects.6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11.suspended: must be fully, partly or false, not 2\npolicy.yaml:5: defaults: unknown field; did you mean default?"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			policy, err := Parse("policy.yaml", []byte(test.text))
			if err == nil || err.Error() != test.want {
				t.Errorf("Parse error:\ngot:  %v\nwant: %s", err, test.want)
			}
			if policy != nil {
				t.Error("Parse returned a policy, want nil")
			}
		})
	}
}

func TestParse_LimitsNumberOfErrors(t *testing.T) {
	_, err := Parse("policy.yaml", []byte(strings.Repeat("x: 1\n", 1000)))
	if err == nil {
		t.Fatal("parsing 1000 invalid lines succeeded, want an error")
	}
	lines := strings.Split(err.Error(), "\n")
	if len(lines) != 21 || lines[20] != "policy.yaml: and 980 more errors" {
		t.Errorf("got %d error lines ending in %q, want 20 errors and a count of the other 980", len(lines), lines[len(lines)-1])
	}
}

// policyOf returns a policy file with the given number of projects.
func policyOf(projects int) []byte {
	var b bytes.Buffer
	b.WriteString("default:\n  locks_per_minute: 600\nprojects:\n")
	for i := range projects {
		id := uuid.NewSHA1(uuid.NameSpaceOID, fmt.Append(nil, i))
		fmt.Fprintf(&b, "  %s:\n    name: project-%d\n    locks_per_minute: %d\n    revoked_keys: [key_%d, key_b]\n", id, i, i+1, i)
	}
	return b.Bytes()
}

// BenchmarkParse should scale linearly with the number of projects.
func BenchmarkParse(b *testing.B) {
	for _, projects := range []int{1_000, 100_000} {
		data := policyOf(projects)
		b.Run(fmt.Sprintf("projects=%d", projects), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Parse("policy.yaml", data); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func FuzzParse(f *testing.F) {
	example, err := os.ReadFile("../../configs/policy.example.yaml")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(example)
	f.Add(policyOf(3))
	for _, text := range []string{
		"", "---", "~", "- a", "a: b: c", "default: {locks_per_minute: 1}", "default: {locks_per_minute: 0x10}",
		"default: &a {locks_per_minute: 1}\nprojects: *a", "default: !!null x", "&a *a", "? [a]\n: b", "{", "%YAML 1.2\n---\n{}",
		inProject("locks_per_minute: 1000000000"), inProject("locks_per_minute: !!int '7'"), inProject("revoked_keys:\n    - a\n    - 'b'"),
		inProject("suspended: TRUE"), inProject("name: >\n      folded"), "\xff\xfe{\x00}\x00", "a: !!binary x",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		policy, err := Parse("policy.yaml", data)
		if (policy == nil) != (err != nil) {
			t.Fatalf("Parse returned policy %v and error %v, want exactly one of them", policy, err)
		}
		if err != nil {
			return
		}
		for id := range policy.projects {
			inRange(t, policy.Project(id))
		}
		inRange(t, policy.Project(uuid.Nil))
	})
}

func inRange(t *testing.T, project Project) {
	t.Helper()
	if project.LocksPerMinute < 1 || project.LocksPerMinute > MaxPerMinute || project.Revoked("") {
		t.Errorf("Parse accepted %+v, want locks_per_minute in range and no empty revoked key", project)
	}
}
