package routing

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestCheck_StatesEachRemedyOnce(t *testing.T) {
	const (
		root    = "/: {auth: required}; "
		ignores = "/: {auth: required, IGNORES}; "
		deletes = "/a: {auth: required}; DELETE /a/*: {auth: deny}; DELETE /b/*: {auth: deny}; "
	)

	// Each string is the end of one error.
	for routes, want := range map[string][]string{
		ignores + "PUT /a: {auth: deny}; PUT /b: {auth: deny}; /c/{id}: {auth: deny}": {
			"The same applies to route PUT /b (line 4) and route /c/{id} (line 5)",
		},
		root + "GET /a: {auth: deny}; GET /b: {auth: deny}": {
			"turn that off first. The same applies to route GET /b (line 4)",
			"no other route covers. The same applies to route GET /b (line 4)",
		},
		deletes + "/b: {auth: required}": {"The same applies to route /b (line 5)"},

		// The advice about writes already includes api_ignores_method_field.
		root + "POST /in: {auth: off}; GET /a/*: {auth: deny}": {
			"If those requests should stay open and the API never reads a _method field, " +
				"add api_ignores_method_field: true to route / (line 2). Rails and Laravel read it by default, so turn that off first",
		},
		root + "GET /a: {auth: deny}; GET /a/*: {auth: deny}": {"turn that off first"},

		// These remedies differ in their upstream, their methods or the route to deny.
		deletes + `/b: {auth: required, upstream: "http://rails"}`:                         {"off first", "off first"},
		root + "GET /a/*: {auth: deny}; GET /b/*: {auth: deny}; PUT /b/*: {auth: deny}":    {"off first", "off first"},
		ignores + "PUT /a: {auth: deny}; /b: {auth: off, IGNORES}; PUT /b/c: {auth: deny}": {"covers", "covers"},
	} {
		got := strings.Split(fmt.Sprint(Check(withAPI, policyOf(t, routes))), "\n")
		if !slices.EqualFunc(got, want, strings.HasSuffix) {
			t.Errorf("Check errors for %s\ngot:  %q\nwant errors that end in %q", routes, got, want)
		}
	}
}

func TestCheck_LimitsTheRoutesThatItNames(t *testing.T) {
	routes := []string{"/: {auth: required}"}
	for i := range 2 * maxMistakes {
		routes = append(routes, fmt.Sprintf("GET /a%d/*: {auth: deny}", i))
	}

	got := fmt.Sprint(Check(withAPI, policyOf(t, strings.Join(routes, "; "))))
	if want := "and route GET /a19/* (line 22)\nand more errors"; !strings.HasSuffix(got, want) {
		t.Errorf("Check error for %d faulty routes\ngot:  %s\nwant it to end in %q", 2*maxMistakes, got, want)
	}
}
