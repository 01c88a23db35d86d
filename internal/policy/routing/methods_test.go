package routing

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

func TestMethods_AdviseRoutesForWritesIfOnlyReadsAreRestricted(t *testing.T) {
	const (
		root  = "/: {auth: required}; "
		admin = "GET /a/*: {auth: {roles: [service_role], permissions: [admin]}}"
		write = "{auth: {roles: [service_role], permissions: [write]}}"
		usual = "every POST to /a would get 400"
	)
	for routes, want := range map[string]string{
		root + admin: "p:3: routes.GET /a/*: doesn't restrict POST, PUT, PATCH or DELETE, so those requests belong to route / (line 2), " +
			"which allows any project credential except an anon key. To restrict them, add the routes POST /a/*, PUT /a/*, PATCH /a/* and DELETE /a/* " +
			"with the auth that you intend. Or give route / (line 2) auth: deny, which fixes all such errors for that route " +
			"but blocks the paths that no other route covers. If those requests should stay open",

		"/: " + write + "; " + admin:                                 "add the routes POST /a/*,",
		root + "GET /a: {auth: required}; " + admin:                  "add the routes POST /a/*,",
		root + "GET /a/{id}/*: {auth: deny}":                         "add the routes POST /a/{id}/*,",
		root + "GET /a/*: {auth: required, allowed_ips: 10.0.0.0/8}": "with the auth and allowed_ips that you intend",

		// A new route for DELETE would override the stricter one.
		root + "DELETE /*: {auth: deny}; " + admin: "add the routes POST /a/*, PUT /a/* and PATCH /a/* with",

		// PUT /a covers no subpaths.
		root + "PUT /a: {auth: required}; " + admin: "add the routes POST /a/*, PUT /a/*,",

		"/: {auth: required, cost: 5}; " + admin:                 "with the auth that you intend. Or give",
		root + "/{x}/*: {auth: required, timeout: 5s}; " + admin: "doesn't inherit the other route's remaining fields or limits",

		root + "/a: {auth: off}; " + admin:           usual,
		root + "POST /*: {auth: required}; " + admin: "every POST to /",
	} {
		if got := fmt.Sprint(Check(withAPI, policyOf(t, routes))); !strings.Contains(got, want) || strings.Contains(got, "\n") {
			t.Errorf("Check error for %s\ngot:  %s\nwant: one error with %q", routes, got, want)
		}
	}
}

func TestMethods_AdviceDoesNotOverrideStricterRoute(t *testing.T) {
	for _, routes := range []string{
		"/: {auth: required}; /a/{id}: {auth: deny}; GET /a/{id}/*: {auth: service_role}",
		"/: {auth: deny}; /a/{id}: {auth: required}; GET /a/{id}/*: {auth: service_role}",
	} {
		if got := fmt.Sprint(Check(withAPI, policyOf(t, routes))); strings.Contains(got, "PUT /a/{id}/*") {
			t.Errorf("Check error for %s\ngot:  %s\nwant no advice to add PUT /a/{id}/*", routes, got)
		}
	}
}

func TestMethods_AdvisedRoutesForwardAsBefore(t *testing.T) {
	const base = `/v1: {auth: required, upstream: "http://b/api", strip_prefix: true, key_header: X-Key, send_secret: true}; `
	advised := regexp.MustCompile(`add the routes? (.*?) with`)

	for _, routes := range []string{
		base + "GET /v1/a/*: {auth: service_role}",
		base + "GET /v1/a/*: {auth: off}; POST /v1/a/*: {auth: service_role}",
	} {
		before := policyOf(t, routes)
		messages := fmt.Sprint(Check(withAPI, before), New(withAPI, before).Warnings())
		match := advised.FindStringSubmatch(messages)
		if match == nil {
			t.Fatalf("routes: %s\ngot %s, want advice to add routes", routes, messages)
		}

		for name := range strings.SplitSeq(strings.Replace(match[1], " and ", ", ", 1), ", ") {
			routes += "; " + name + ": {auth: service_role}"
		}
		table := New(withAPI, policyOf(t, routes))
		if err := Check(withAPI, policyOf(t, routes)); err != nil || len(table.Warnings()) > 0 {
			t.Errorf("routes: %s\ngot error %v and warnings %v, want none", routes, err, table.Warnings())
		}

		for _, method := range writeMethods {
			r, err := table.Match(&Request{Method: method, Path: "/v1/a/7"})
			if err != nil {
				t.Fatalf("routes: %s\n%s /v1/a/7: got error %v, want none", routes, method, err)
			}

			got := fmt.Sprintln(r.Auth, r.Target.Host, string(r.AppendTarget(nil, []byte("/v1/a/7"))), r.KeyHeader, r.SendSecret)
			if want := "service_role b /api/a/7 X-Key true\n"; got != want {
				t.Errorf("routes: %s\n%s /v1/a/7: got %q, want %q", routes, method, got, want)
			}
		}
	}
}

func TestMethods_RejectIfUnlistedMethodsAreLessRestricted(t *testing.T) {
	const (
		read   = "{auth: {roles: [service_role], permissions: [read]}}"
		write  = "{auth: {roles: [service_role], permissions: [read, write]}}"
		admin  = "{auth: {roles: [service_role], permissions: [read, write, admin]}}"
		office = "{auth: required, allowed_ips: [10.0.0.0/8]}"
		root   = "/: {auth: required, IGNORES}; "
		orders = "GET /a/*: " + read + "; POST /a/*: " + write
		closed = "; PUT /a/*: {auth: deny}; PATCH /a/*: {auth: deny}"
	)
	for routes, want := range map[string]string{
		root + orders: "can still send PUT, PATCH or DELETE to /a/*, because those requests belong to route / (line 2), " +
			"which allows any project credential except an anon key; add the routes PUT /a/*, PATCH /a/* and DELETE /a/* with the auth that you intend",
		root + "GET /a/*: {auth: required}; POST /a/*: {auth: deny}": "and DELETE /a/* with",
		root + orders + closed:                                      "add the route DELETE /a/* with",
		root + "GET /*: " + read + "; POST /*: " + write:            "and DELETE /* with",
		root + "GET /a/*: {auth: off}; POST /a/*: " + write:         "send PUT, PATCH or DELETE to /a/*,",
		root + "GET /a/*: " + read + "; DELETE /a/*: " + write:      "send POST, PUT or PATCH to /a/*,",
		root + "GET /a/*: " + office + "; POST /a/*: " + office:     "with the auth and allowed_ips that you intend",
		"/: " + read + "; POST /*: " + write + "; PUT /*: " + write: "and DELETE /* with",

		// Only the collection itself is open.
		root + orders + closed + "; DELETE /a/{id}/*: " + write: "can still send DELETE to /a itself, because",
		root + orders + "; PUT /a/{id}/*: " + write:             "PATCH or DELETE to /a/* and PUT to /a itself, because",

		// An exact pattern leaves deeper paths open too.
		root + orders + closed + "; DELETE /a/{id}: {auth: required}": "can still send DELETE to /a/*, because",

		root + orders + closed + "; DELETE /a/*: {auth: required}":      "",
		root + "GET /a/*: " + read + closed + "; DELETE /a/*: " + write: "",
		"/: {auth: deny, IGNORES}; " + orders:                           "",
		root + "GET /a/*: " + read:                                      "",
		root + "POST /a/*: " + write:                                    "",
		root + "GET /a/*: " + read + "; DELETE /*: " + admin:            "",
		root + "GET /a/*: {auth: off}; DELETE /a/*: " + write:           "",
		"/: " + write + "; GET /a/*: " + read + "; POST /a/*: " + admin: "",
	} {
		wantMistake(t, routes, "can still send", want)
	}
}

func TestMethods_ReportUnlistedOncePerPath(t *testing.T) {
	const routes = "/: {auth: required}; GET /a/*: {auth: off}; POST /a: {auth: deny}; POST /a/*: {auth: deny}; PUT /a/*: {auth: deny}"
	if got := fmt.Sprint(Check(withAPI, policyOf(t, routes))); strings.Count(got, "can still send") != 1 {
		t.Errorf("Check error for %s\ngot %s, want one about the unlisted methods", routes, got)
	}
}
