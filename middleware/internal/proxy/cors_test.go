package proxy_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestCORS_GatewayAppliesRoutePolicy(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Access-Control-Allow-Origin", "the API's")
		w.Header().Set("Vary", "Accept")
		w.Header().Set("X-Total", "7")
		if r.URL.Path == "/cached" {
			w.WriteHeader(http.StatusNotModified)
		}
	}))
	g.setPolicy(`routes:
  /: {auth: off, ip_requests_per_minute: 1000, cors: {origins: https://a.example, credentials: true}}
  /closed: {auth: deny}
  /public: {auth: off, cors: {origins: "*"}}
  /own: {auth: off, cors: none}`)

	const (
		ours, theirs  = "https://a.example", "https://b.example"
		preflightVary = "Origin, Access-Control-Request-Method, Access-Control-Request-Headers"
	)
	for _, c := range []struct {
		name            string
		request, origin string
		status          int
		allowed, vary   string
		exposed         string // a subset of the exposed header names; empty if none are exposed
	}{
		{
			name:    "listed origin",
			request: "GET /a", origin: ours,
			status: 200, allowed: ours, vary: "Accept, Origin", exposed: "X-Total X-Volcano-Request-Id Ratelimit Date",
		},
		{
			name:    "unlisted origin",
			request: "GET /a", origin: theirs,
			status: 200, vary: "Accept, Origin",
		},
		{
			name:    "no origin",
			request: "GET /a",
			status:  200, vary: "Accept, Origin",
		},
		{
			name:    "not modified",
			request: "GET /cached", origin: ours,
			status: 304, allowed: ours, vary: "Accept, Origin",
		},
		{
			name:    "route that allows any origin",
			request: "GET /public",
			status:  200, allowed: "*", vary: "Accept", exposed: "*",
		},
		{
			name:    "route that leaves CORS to the API",
			request: "GET /own", origin: theirs,
			status: 200, allowed: "the API's", vary: "Accept",
		},

		{
			name:    "denied route, listed origin",
			request: "GET /closed", origin: ours,
			status: 403, allowed: ours, vary: "Origin", exposed: "X-Volcano-Request-Id",
		},
		{
			name:    "denied route, unlisted origin",
			request: "GET /closed", origin: theirs,
			status: 403, vary: "Origin",
		},
		{
			name:    "ambiguous path, listed origin",
			request: "GET /Closed", origin: ours,
			status: 400, allowed: ours, vary: "Origin", exposed: "X-Volcano-Request-Id",
		},
		{
			name:    "ambiguous path, unlisted origin",
			request: "GET /Closed", origin: theirs,
			status: 400, vary: "Origin",
		},

		{
			name:    "preflight for a denied route",
			request: "OPTIONS /closed", origin: ours,
			status: 204, allowed: ours, vary: preflightVary,
		},
		{
			name:    "preflight for an ambiguous path",
			request: "OPTIONS /Closed?_method=PUT", origin: ours,
			status: 204, allowed: ours, vary: preflightVary,
		},
		{
			name:    "preflight from an unlisted origin",
			request: "OPTIONS /a", origin: theirs,
			status: 403, vary: "Origin",
		},
		{
			name:    "preflight from the null origin",
			request: "OPTIONS /public", origin: "null",
			status: 204, allowed: "*", vary: preflightVary,
		},
		{
			name:    "preflight left to the API",
			request: "OPTIONS /own", origin: ours,
			status: 200, allowed: "the API's", vary: "Accept",
		},
	} {
		r := g.do(requestText(c.request, "Origin: "+c.origin, "Access-Control-Request-Method: PUT", "Access-Control-Request-Headers: x-a"))

		t.Run(c.name, func(t *testing.T) {
			get := func(name string) string { return strings.Join(r.Header.Values("Access-Control-"+name), "|") }

			check := func(what string, got, want any) {
				t.Helper()
				if got != want {
					t.Errorf("%s from the origin %q: %s is %#v, want %#v", c.request, c.origin, what, got, want)
				}
			}
			check("the status", r.StatusCode, c.status)
			check("Allow-Origin", get("Allow-Origin"), c.allowed)
			check("Vary", r.Header.Get("Vary"), c.vary)
			check("Allow-Credentials", get("Allow-Credentials") == "true", c.allowed == ours)

			exposed := get("Expose-Headers")
			if c.exposed == "" {
				check("Expose-Headers", exposed, "")
			}
			for name := range strings.FieldsSeq(c.exposed) {
				if !strings.Contains(exposed, name) {
					t.Errorf("%s from the origin %q exposes %q, want %s among them", c.request, c.origin, exposed, name)
				}
			}

			preflightHeaders := get("Allow-Methods") + " " + get("Allow-Headers") + " " + get("Max-Age") + r.Header.Get("RateLimit")
			if c.status == http.StatusNoContent && preflightHeaders != "PUT x-a 600" {
				t.Errorf("%s: got preflight headers %q, want the requested method and header, a max age of 600 and no RateLimit", c.request, preflightHeaders)
			}
		})
	}
}

func TestCORS_FencedRequestIsNotAPreflight(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy(`routes: {/: {auth: service_role, cors: {origins: "*"}}, /closed: {auth: deny}}`)

	for request, want := range map[string]string{"OPTIONS /a": "401", "OPTIONS /closed": "403"} {
		text := requestText(request, "Origin: https://a.example", "Access-Control-Request-Method: PUT", "X-Volcano-Fence: job=1")
		g.do(text).want(t, request+" with a fence", want)
	}
}
