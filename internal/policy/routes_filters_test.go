package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestFilters_AccumulateFromOutermostRoute(t *testing.T) {
	parsed, err := policy.Parse("p", []byte(`routes:
  /admin/users: {}
  /admin: {filters: [office, helmet, office]}
  /: {filters: [helmet, team]}
  POST /admin/{id}: {auth: required, filters: csrf}
  /admin/1: {}
  /open: {filters: none}
  /open/own: {filters: [team]}`))
	if err != nil {
		t.Fatal(err)
	}

	want := map[string]string{
		"/": "helmet team", "/admin": "helmet team office", "/admin/users": "helmet team office", "/admin/1": "helmet team office",
		"POST /admin/{id}": "helmet team office csrf", "/open": "", "/open/own": "team",
	}
	for _, route := range parsed.Routes() {
		if got := strings.Join(route.Filters.Value, " "); got != want[route.Prefix] {
			t.Errorf("route %s: got filters %q, want %q", route.Prefix, got, want[route.Prefix])
		}
	}
}

func TestFilters_Mistakes(t *testing.T) {
	var many []string
	for i := range 32 {
		many = append(many, fmt.Sprint("f", i))
	}

	for value, want := range map[string]string{
		"[]": "must not be empty", "": "must not be empty", "[none, team]": "none can't be in a list",
		"[two words]": "must be a name", `"a, b"`: "write them as a list", "[{a: b}]": "must be",
		"[" + strings.Join(many, ", ") + "]": "more than 32 filters",
	} {
		_, err := policy.Parse("p", []byte("routes: {/: {filters: [helmet]}, /a: {filters: "+value+"}}"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("parsing filters: %s: got error %v, want one containing %q", value, err, want)
		}
	}
}

func TestFilters_WarnsAboutWordsLikeNone(t *testing.T) {
	for value, want := range map[string]bool{"off": true, `"off"`: true, "None": true, "NO": true, "none": false, "[off]": false, "office": false} {
		parsed, err := policy.Parse("p", []byte("routes: {/a: {filters: "+value+"}}"))
		if err != nil {
			t.Fatalf("filters: %s: %v", value, err)
		}
		if got := strings.Join(parsed.Warnings(), "\n"); strings.Contains(got, "write none") != want {
			t.Errorf("parsing filters: %s: got warnings %q, want advice to write none: %t", value, got, want)
		}
	}
}
