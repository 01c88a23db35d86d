package routing

import (
	"fmt"
	"strings"
	"testing"
)

// lockPolicy expands KEY to the auth of a route with a lock.
func lockPolicy(routes string) string { return strings.ReplaceAll(routes, "KEY", "auth: service_role") }

func TestLocks_MatchRequestsToRoutes(t *testing.T) {
	for routes, wants := range map[string]map[string]string{
		"/report: {lock: report}": {"POST /report": "/report", "PUT /report/a%2Fb": "/report", "PUT /Report": "400", "GET /other": ""},

		"/: {KEY}; /report: {KEY, lock: report}; GET /report/*: {KEY, lock: none}": {
			"GET /report": "GET /report/*", "GET /report/7.json": "GET /report/*", "POST /report": "/report",
			"GET /report override": "400 /report", "GET /report websocket": "/report",
		},
		"/: {KEY, IGNORES}; PUT /jobs/{id}: {KEY, lock: 'job:{id}'}; DELETE /jobs/{job}: {KEY, lock: 'job:{job}'}": {
			"GET /jobs/7": "/", "POST /jobs": "/", "PUT /jobs/a%3A1.2/": "PUT /jobs/{id}", "PUT /jobs/7 override": "PUT /jobs/{id}",
			"POST /jobs/7 override": "400 PUT /jobs/{id}", "PUT /Jobs/7": "400 PUT /jobs/{id}",
		},
		"/: {KEY}; /jobs/{id}: {KEY, lock: 'job:{id}'}; /jobs/{id}/*: {KEY, lock: none}": {
			"PUT /jobs/7": "/jobs/{id}", "POST /jobs/7/finish": "/jobs/{id}/*",
		},
		"/: {KEY}; /t/{t}/{id}/*: {KEY, lock: 'job:{id}'}": {
			"POST /t/a%40b/7/c%2Fd": "/t/{t}/{id}/*", "PUT /t/a/7/../8": "400", "PUT /t/a%2F8/7": "400", "PUT /t/./7/8": "400",
		},
		"/: {KEY}; /{id}/b/*: {KEY, lock: '{id}'}; /a/{id}/*: {KEY, lock: '{id}'}": {"PUT /a/b": "400 /{id}/b/*", "PUT /a/c": "/a/{id}/*"},
		"/: {KEY}; /report: {KEY, lock: report}; /v1: {KEY, strip_prefix: true}":   {"PUT /v1/report": "400", "PUT /v1/other": "/v1"},
	} {
		parsed := policyOf(t, lockPolicy(routes))
		table := New(withAPI, parsed)
		if err := Check(withAPI, parsed); err != nil || len(table.Warnings()) > 0 {
			t.Errorf("routes: %s\ngot error %v and warnings %v, want none", routes, err, table.Warnings())
		}

		for request, want := range wants {
			if got := outcome(table, request); got != want {
				t.Errorf("routes: %s\n%s: got %q, want %q", routes, request, got, want)
			}
		}
	}
}

func TestLocks_MistakesSayWhatToWrite(t *testing.T) {
	const jobs = "/: {KEY, IGNORES}; /jobs/{id}/*: {KEY, lock: 'job:{id}'}; "
	for routes, want := range map[string]string{
		"/: {KEY}; PUT /jobs/{id}: {KEY, lock: 'job:{id}'}": "add api_ignores_method_field: true to route /",
		"/: {KEY}; /jobs/{id}: {KEY, lock: 'job:{id}'}":     "write /jobs/{id}/*, or add that route with lock: none",
		jobs + "/v1: {KEY, strip_prefix: true}":             "a client could bypass this route",
		jobs + "POST /jobs/{id}/cancel: {KEY}":              `add a lock like "job:{id}", or lock: none`,
	} {
		parsed := policyOf(t, lockPolicy(routes))
		if got := fmt.Sprint(Check(withAPI, parsed), New(withAPI, parsed).Warnings()); !strings.Contains(got, want) {
			t.Errorf("routes: %s\ngot %s, want a message with %q", routes, got, want)
		}
	}
}
