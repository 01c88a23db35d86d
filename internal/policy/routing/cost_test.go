package routing

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

// Decoding a path allocates, so equal allocation counts show that the other checks reuse the result.
func TestMatch_DecodesPathOnce(t *testing.T) {
	table := New(withAPI, policyOf(t, `/: {auth: required}
		/v1: {auth: off, strip_prefix: true, upstream: "http://api/base"}
		/v1/admin: {auth: required, strip_prefix: true, upstream: "http://api/base/admin"}
		GET /v1/{id}/*: {auth: off}
		GET /*: {auth: service_role}`))
	q := Request{Method: "GET", Path: "/v1/%2525252525252541" + strings.Repeat("é", 100)}

	var err error
	got := testing.AllocsPerRun(10, func() { _, err = table.Match(&q) })
	want := testing.AllocsPerRun(10, func() { decodeFully(q.Path) })
	if got != want || err != nil {
		t.Errorf("matching %s: got %v allocations and error %v, want %v (as for decoding it once) and no error", q.Path, got, err, want)
	}
}

func TestMatch_RefusesPathWithTooManyReadings(t *testing.T) {
	routes, names := []string{"/: {auth: off}"}, ""
	for i := range 100 {
		routes = append(routes, fmt.Sprintf("/s%d/v1: {auth: required}", i))
		names += fmt.Sprintf("/s%d", i)
	}
	table := New(withAPI, policyOf(t, strings.Join(routes, "; ")))

	for path, want := range map[string]error{
		names + "/..":                       ErrAmbiguous,
		names:                               nil,
		"/s1/s2/s3/..":                      nil,
		strings.Repeat("/a", 5000) + "/..":  nil,
		"/s1/" + strings.Repeat("a/", 5000): nil,
	} {
		if _, err := table.Find(path); !errors.Is(err, want) {
			t.Errorf("finding %.50s (%d bytes): got error %v, want %v", path, len(path), err, want)
		}
	}
}

func TestMatch_LimitsOptionalStepsIfHostsDiffer(t *testing.T) {
	table := New(withAPI, policyOf(t, `/: {auth: off, upstream: ["http://a", "http://b"]}; /admin: {auth: required, upstream: "http://a"}`))
	for path, want := range map[string]error{
		strings.Repeat("/a", 2000) + "/..":  nil,
		strings.Repeat("/a", 2100) + "/..":  ErrAmbiguous,
		"/a" + strings.Repeat("%2Fa", 2100): ErrAmbiguous,
		strings.Repeat("/a", 5000):          nil,
	} {
		if _, err := table.Find(path); !errors.Is(err, want) {
			t.Errorf("finding %.50s (%d bytes): got error %v, want %v", path, len(path), err, want)
		}
	}
}

// Comparing routes can be slow, because an upstream path can have an area for each of them.
func TestMightReach_ChecksRepeatedPrefixOnce(t *testing.T) {
	path := strings.Repeat("/a", 100) + "/.."
	parsed, _ := parsePath(path, nil)

	checks := 0
	treeWith("/a").mightReach(parsed, func(*bool) bool {
		checks++
		return false
	})
	if checks != 1 {
		t.Errorf("searching for /a in %s: got %d checks of its value, want 1", path, checks)
	}
}

// Forwarded requests wait for New after a reload.
func TestNew_DoesNotAllocateForEachListedProject(t *testing.T) {
	ids := make([]string, 1000)
	for i := range ids {
		ids[i] = fmt.Sprintf("00000000-0000-4000-8000-%012d", i)
	}
	from := policyOf(t, "/a: {auth: &partners {roles: [service_role], projects: ["+strings.Join(ids, ",")+"]}}; /b: {auth: *partners}")

	if got := testing.AllocsPerRun(3, func() { New(withAPI, from) }); got > 500 {
		t.Errorf("two routes that list 1,000 projects: got %v allocations, want at most 500", got)
	}
}

func TestAccessCache_TellsProjectListsApart(t *testing.T) {
	a, b := uuid.New(), uuid.New()
	known := accessCache{}
	admitting := func(projects ...uuid.UUID) *access {
		return known.intern(accessBy(&policy.Requirement{Roles: privateRoles, Projects: projects}))
	}

	both := admitting(a, b)
	if again := admitting(a, b); again != both {
		t.Error("the same two projects twice: got two values, want one")
	}
	for _, projects := range [][]uuid.UUID{nil, {a}, {b}, {a, uuid.New()}} {
		if admitting(projects...) == both {
			t.Errorf("projects %v: got the same value as for %v and %v, want a different one", projects, a, b)
		}
	}
}
