package routing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

// treatment describes how a request like "GET /a" is admitted, priced, limited and forwarded.
func treatment(table *Table, request string) string {
	method, path, _ := strings.Cut(request, " ")
	r, err := table.Match(&Request{Method: method, Path: path})
	if err != nil {
		return "400"
	}

	limit, from := r.RequestsPerMinute("")
	return fmt.Sprintf("%s; cost %d; limit %d at %s; body %d; to %s%s",
		r.Admits(), r.Cost, limit, from, r.MaxBody.Value, r.Target.Host, r.AppendTarget(nil, []byte(path)))
}

func TestSuffix_GetsTheStricterRulesOfThePathWithoutIt(t *testing.T) {
	const (
		staff  = "/: {auth: off}, /users: {auth: service_role}"
		priced = "/: {auth: required, cost: 1}, /users: {cost: 5}"
	)
	for _, c := range []struct{ name, routes, limits, request, want string }{
		{name: "auth", routes: staff, request: "GET /users.json", want: "any service-role key"},
		{name: "two suffixes", routes: staff, request: "POST /users.tar.gz/", want: "any service-role key"},
		{name: "an encoded dot", routes: staff, request: "GET /users%2Ejson", want: "any service-role key"},
		{name: "a longer name", routes: staff, request: "GET /users2.json", want: "everyone"},
		{name: "not the last segment", routes: staff, request: "GET /users.d/a", want: "everyone"},
		{name: "its own route", routes: staff + ", /users.js: {auth: off}", request: "GET /users.js", want: "everyone"},
		{name: "a weaker route", routes: "/: {auth: service_role}, /users: {auth: off}", request: "GET /users.json", want: "any service-role key"},
		{name: "a denied route", routes: "/: {auth: off}, /users: {auth: deny}", request: "GET /users.json", want: "nobody"},
		{name: "a pattern above it", routes: "/: {auth: deny}, GET /*: {auth: off}, /users: {auth: deny}", request: "GET /users.json", want: "nobody"},
		{
			name: "each refuses other callers", request: "GET /users.json", want: "role service_role, with permission a and b",
			routes: "/: {auth: {roles: [service_role, anon], permissions: [a]}}, /users: {auth: {roles: [service_role], permissions: [b]}}",
		},

		{name: "price", routes: priced, request: "GET /users.json", want: "cost 5;"},
		{name: "a lower price", routes: "/: {auth: required, cost: 9}, /users: {auth: service_role, cost: 5}", request: "GET /users.json", want: "cost 9;"},
		{name: "limit", routes: priced, limits: "/users: {requests_per_minute: 3}", request: "GET /users.json", want: "limit 3 at /users;"},
		{
			name: "a route without projects", request: "GET /users.json", want: "limit 3 at /;",
			routes: "/: {auth: optional}, /users: {auth: off, ip_requests_per_minute: 5}", limits: "/: {requests_per_minute: 3}",
		},
		{name: "body size", routes: "/: {auth: off}, /users: {auth: off, max_body: 10B}", request: "PUT /users.json", want: "body 10;"},
		{
			name: "a larger body", request: "PUT /users.json", want: "body 10;",
			routes: "/: {auth: off, max_body: 10B}, /users: {auth: required, max_body: none}",
		},

		{
			name: "another upstream", request: "GET /users.json", want: "to api/users.json",
			routes: "/: {auth: off}, /users: {auth: required, strip_prefix: true, upstream: http://b}",
		},
		{
			name: "below a stripped prefix", request: "GET /v1/users.json", want: "any service-role key; cost 0; limit 0 at ; body 0; to b/users.json",
			routes: "/v1: {auth: off, strip_prefix: true, upstream: http://b}, /v1/users: {auth: service_role, strip_prefix: true, upstream: http://b/users}",
		},
		{name: "through another prefix", routes: staff + ", /v1: {auth: off, strip_prefix: true}", request: "GET /v1/users.json", want: "400"},
	} {
		t.Run(c.name, func(t *testing.T) {
			parsed, err := policy.Parse("p", fmt.Appendf(nil, "routes: {%s}\ndefault: {routes: {%s}}", c.routes, c.limits))
			if err != nil {
				t.Fatal(err)
			}
			if got := treatment(New(withAPI, parsed), c.request); !strings.Contains(got, c.want) {
				t.Errorf("routes: %s\n%s: got %q, want %q", c.routes, c.request, got, c.want)
			}
		})
	}
}
