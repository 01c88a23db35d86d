package proxy_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestCORS_GatewayDecides(t *testing.T) {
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
		ours, theirs = "https://a.example", "https://b.example"
		ofPreflight  = "Origin, Access-Control-Request-Method, Access-Control-Request-Headers"
	)
	for _, c := range []struct {
		request, origin string
		status          int
		allowed, vary   string
		exposed         string // some of the names; empty if there are none
	}{
		{"GET /a", ours, 200, ours, "Accept, Origin", "X-Total X-Volcano-Request-Id Ratelimit Date"},
		{"GET /a", theirs, 200, "", "Accept, Origin", ""},
		{"GET /a", "", 200, "", "Accept, Origin", ""},
		{"GET /cached", ours, 304, ours, "Accept, Origin", ""},
		{"GET /public", "", 200, "*", "Accept", "*"},
		{"GET /own", theirs, 200, "the API's", "Accept", ""},

		{"GET /closed", ours, 403, ours, "Origin", "X-Volcano-Request-Id"},
		{"GET /closed", theirs, 403, "", "Origin", ""},
		{"GET /Closed", ours, 400, ours, "Origin", "X-Volcano-Request-Id"},
		{"GET /Closed", theirs, 400, "", "Origin", ""},

		{"OPTIONS /closed", ours, 204, ours, ofPreflight, ""},
		{"OPTIONS /Closed?_method=PUT", ours, 204, ours, ofPreflight, ""},
		{"OPTIONS /a", theirs, 403, "", "Origin", ""},
		{"OPTIONS /public", "null", 204, "*", ofPreflight, ""},
		{"OPTIONS /own", ours, 200, "the API's", "Accept", ""},
	} {
		r := g.do(requestText(c.request, "Origin: "+c.origin, "Access-Control-Request-Method: PUT", "Access-Control-Request-Headers: x-a"))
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

		answer := get("Allow-Methods") + " " + get("Allow-Headers") + " " + get("Max-Age") + r.Header.Get("RateLimit")
		if c.status == http.StatusNoContent && answer != "PUT x-a 600" {
			t.Errorf("%s is answered with %q, want what it asked for, for 600 seconds, and no count", c.request, answer)
		}
	}
}

func TestCORS_RequestWithAFenceIsNoPreflight(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy(`routes: {/: {auth: service_role, cors: {origins: "*"}}, /closed: {auth: deny}}`)

	for request, want := range map[string]string{"OPTIONS /a": "401", "OPTIONS /closed": "403"} {
		text := requestText(request, "Origin: https://a.example", "Access-Control-Request-Method: PUT", "X-Volcano-Fence: job=1")
		g.do(text).want(t, request+" with a fence", want)
	}
}
