package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestLock_IsInheritedFromPlainRoutesAndNeverPublic(t *testing.T) {
	parsed, err := policy.Parse("p", []byte(`routes:
  /a: {lock: a}
  /a/closed: {auth: deny}
  /a/free: {auth: off, lock: none}
  /a/{id}/*: {auth: service_role, lock: "a::b:id:{id}"}
  PUT /a/{id}/b: {auth: {roles: [service_role]}}`))
	if err != nil {
		t.Fatal(err)
	}

	want := []string{"service_role a", "deny a", "off ", "service_role a::b:id:{id}", policy.AuthRequirement + " a"}
	for i, route := range parsed.Routes() {
		if got := route.Auth + " " + route.Lock.Value; got != want[i] {
			t.Errorf("route %s: got auth and lock %q, want %q", route.Prefix, got, want[i])
		}
	}
	if got := parsed.Warnings(); len(got) > 0 {
		t.Errorf("got warnings %q, want none", got)
	}
}

func TestLock_Mistakes(t *testing.T) {
	for route, want := range map[string]string{
		"/a: {lock: true}":        "must be none or a single lock name",
		"/a: {lock: [a, b]}":      "not a list",
		"/a: {lock: }":            "not nothing",
		"/a: {lock: ''}":          "1 to 128",
		"/a: {lock: a/b}":         "1 to 128",
		"/a: {lock: ..}":          "1 to 128",
		"/a: {lock: yes}":         "as in lock: report",
		"/a: {lock: off}":         "write none",
		"/a: {lock: 'job:{id}'}":  "exactly one wildcard",
		"/a: {lock: 'job:{id'}":   "1 to 128",
		"/{id}: {lock: job:{id}}": "needs quotes",

		"/{id}/{id}: {auth: required, lock: '{id}'}":   "exactly one wildcard",
		"/{id}: {auth: service_role, lock: ':id'}":     `write lock: "{id}"`,
		"/{id}: {auth: service_role, lock: job::id}":   `write lock: "job:{id}"`,
		"/a: {lock: " + strings.Repeat("a", 129) + "}": "1 to 128",
	} {
		parsed, err := policy.Parse("p", []byte("routes:\n  /: {}\n  "+route))
		if got := fmt.Sprint(err, parsed.Warnings()); !strings.Contains(got, want) {
			t.Errorf("parsing %s: got %s, want a message with %q", route, got, want)
		}
	}
}

func TestLock_IsNotBlamedForOtherSyntaxErrors(t *testing.T) {
	for _, first := range []string{
		"/yarn.lock: {auth: deny}", "/yarn.lock: {deny}", "POST /doors/{id}/lock: {auth: required}", "/a/lock: {auth}",
		"lock: {max_leases: 1}", "lock: {id}", `/{id}: {lock: "job:{id}"}`, `/c: {x: "lock: job:{id}"}`,
		"/c: {} # not lock: job:{id}", "/c: {} # like /d, /e/{id}", `/c: {x: "/d, /e/{id}"}`,
	} {
		_, err := policy.Parse("p", []byte("routes:\n  "+first+"\n  /a: {}\n   /b: {}\n"))
		if got, want := fmt.Sprint(err), "p:4: invalid YAML: did not find expected key"; got != want {
			t.Errorf("parsing a misindented line after %s: got error %q, want %q", first, got, want)
		}
	}
}

func TestLock_SuggestsQuotesOnlyIfTheyHelp(t *testing.T) {
	const advice = `invalid YAML: a lock name with a wildcard needs quotes, as in lock: "job:{id}"`

	for route, want := range map[string]string{
		"/{id}: {lock: job:{id:int}}":                            "p:2: " + advice,
		"/{id}: {lock: job:{id }}":                               "p:2: " + advice,
		"/{id}: {auth: service_role, lock: job:{id}}":            "p:2: " + advice,
		"/{id}: {lock: job-{id}} # like /d, /e/{id}":             "p:2: " + advice,
		"/{id}: {lock: job:{id}}\n  /a/{id}: {lock: a:{id}}":     "p:2: " + advice,
		"/{id}: {\n    auth: service_role,\n    lock: job:{id}}": "p:4: " + advice,
		"/{id}: {lock: job:{id: int}}":                           "p:2: " + advice,
		"/{id}: {lock: job:{a,b}}":                               "p:2: " + advice,
		"/é/{id}: {lock: job:{id:[0-9]{3}}}":                     "p:2: " + advice,
		"/{id}:\n    lock: {job id}-job":                         "p:3: " + advice,
		"/{id}:\n    lock: {id:[0-9]+}:job":                      "p:3: " + advice,
		"/{id}:\n    lock: {id}-job":                             "p:3: " + advice,

		// Outside braces, job:{id} needs no quotes.
		"/{id}:\n    lock: job:{id}\n    cors: {}\n     cost: 1": "p:5: invalid YAML: did not find expected key",
		"/{id}: {auth: [a}, lock: job:{id}}":                     "p:2: invalid YAML: did not find expected ',' or ']'",
		"/yarn.lock: {deny} x":                                   "p:2: invalid YAML: did not find expected key",
		"/{id}: {cost: 1} x # lock: job:{id}":                    "p:2: invalid YAML: did not find expected key",
	} {
		if _, err := policy.Parse("p", []byte("routes:\n  "+route+"\n")); fmt.Sprint(err) != want {
			t.Errorf("parsing %q: got error %q, want %q", route, err, want)
		}
	}
}

func TestLock_RejectsAuthThatAdmitsOtherCallers(t *testing.T) {
	for _, auth := range []string{"off", "optional", "required", "{roles: [anon]}", "{roles: [service_role, authenticated]}"} {
		for _, routes := range []string{"/a: {auth: %s, lock: a}", "/a: {lock: a}, GET /a/*: {auth: %s}"} {
			text := fmt.Appendf(nil, "routes: {"+routes+"}", auth)
			_, err := policy.Parse("p", text)
			if got := fmt.Sprint(err); !strings.Contains(got, "auth: service_role") || !strings.Contains(got, "lock: none") {
				t.Errorf("parsing %s: got error %v, want one that offers auth: service_role and lock: none", text, err)
			}
		}
	}
}
