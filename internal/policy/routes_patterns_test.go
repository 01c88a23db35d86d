package policy

import "testing"

func TestPatterns_ErrorsSuggestCorrectSyntax(t *testing.T) {
	wants := map[string]string{}
	for key, want := range map[string]string{
		"/a/<id>":                "write /a/{id}",
		"GET /a/<int:pk>/b":      "write GET /a/{pk}/b",
		"/a/[slug]":              "write /a/{slug}",
		"/a/{id:[0-9]+}":         "write /a/{id}",
		"/a/{}":                  "write /a/{id}",
		"/a/*/b":                 "write /a/{id}/b",
		"GET /a/**":              "write GET /a/*",
		"GET /a/{rest...}":       "write GET /a/*",
		"get /a":                 "write GET /a",
		"get /a/:id":             "write GET /a/{id}",
		"GET/a":                  "write GET /a",
		"GET  /a":                "write GET /a",
		"GET,POST /a":            "as in GET /a and POST /a",
		"PUT|PATCH /a/:id":       "as in PUT /a/{id} and PATCH /a/{id}",
		"HEAD /a":                "GET covers HEAD; to match both, write GET /a",
		"OPTIONS /a/*":           "CORS preflights need no route",
		"ANY /a/*":               "to match every method, including these, write /a without a method",
		"ANY /{a}/*":             "write /{a}/* without a method",
		"/a/*":                   "a plain route already covers everything below it, so it needs no wildcard; write /a",
		"GET a":                  "must begin with /",
		"api.example.com/a":      "must begin with /",
		"GET api/orders":         "must begin with /",
		"GET /notes/{id}.json":   "write GET /notes/{id}, which matches any text in that segment, including every suffix",
		"POST /jobs/{id}:cancel": "write POST /jobs/{id}, which matches any text in that segment, including every suffix",
		"get /a/:id.json/<b>":    "write GET /a/{id}/{b}, which",
		"/v{version}/{a}-{b}/*":  "write /{version}/{a}/*, which",
		"/files/*.png":           "write /files/{id}, which",
		"/a/${id}.json":          "variable",
		"GET /a*":                "must be a whole segment",
		"GET /a?b=c":             "may contain only",
		"GET /${PREFIX}":         "variable",
		"DELETE /locks/{key}":    "/locks can't be a route",
	} {
		wants["routes:\n  /: {auth: deny}\n  "+key+": {auth: off}"] = "3: " + want
	}
	wantErrors(t, wants)
}

func TestPatterns_MustBeConsistentWithOtherRoutes(t *testing.T) {
	const routes = "routes:\n  /: {auth: deny, key_header: X-Key}\n  "
	wantErrors(t, map[string]string{
		routes + "GET /a: {}": "3: inherits auth: deny from /",
		routes + "/a/{x}: {auth: off}\n  /a/{y}/: {auth: off}":                                        "4: duplicate of line 3",
		routes + "/A: {auth: off}\n  GET /a/b: {auth: off}":                                           "3: same letter case",
		routes + "GET /{x}/b: {auth: off}\n  PUT /{y}/B: {auth: off}":                                 "4: same letter case",
		routes + "GET /a: {auth: required, cost: 1, cost_header: x-key}":                              "3: the same as the key_header of /",
		"routes:\n  /a/b: {auth: off}\n  GET /a/{x}: {auth: off}":                                     "3: needs a plain route",
		"routes: {/: {auth: deny}, GET /a/{id}: {auth: off}}":                                         "1: needs quotes",
		routes + "GET /{x}: {auth: off}\ndefault:\n  routes:\n    GET /{y}: {requests_per_minute: 1}": "6: did you mean GET /{x}",
	})

	p := parse(t, routes+"GET /a/{id}/*: {auth: required}\ndefault:\n  routes:\n    GET /a/{id}/*: {requests_per_minute: 5}")
	if got, _ := p.Routes()[1].RequestsPerMinute(""); got != 5 || len(p.Warnings()) > 0 {
		t.Errorf("rate-limited pattern: got limit %d and warnings %q, want 5 and no warnings", got, p.Warnings())
	}
}

func TestKeyOnly_RequiresKeyHeaderOrQueryAndNoScheme(t *testing.T) {
	wantErrors(t, map[string]string{
		"routes:\n  /: {key_only: true}":                                  "2: add key_header or key_query",
		"routes:\n  /: {key_only: true, key_query: k, key_scheme: Token}": "2: keep one of the two",
	})
}
