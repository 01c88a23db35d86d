package routing

import (
	"strings"
	"testing"
)

func TestFilters_WarnIfARouteShadowsAPattern(t *testing.T) {
	const routes = "/: {auth: required, IGNORES}\n/t/{id}/*: {auth: required, filters: [tenant]}\n"
	for extraRoute, warns := range map[string]bool{
		"/t/own: {auth: required}":                             true,
		"GET /t/{id}/*: {auth: required}":                      true,
		"/t/{id}/files/*: {auth: required, filters: [other]}":  true,
		"/t/{id}/files/*: {auth: required, filters: [tenant]}": false,
		"/t/own: {auth: required, filters: none}":              false,
		"/t: {auth: required}":                                 false,
		"/t/own: {auth: deny}":                                 false,
	} {
		var texts string
		for _, w := range New(withAPI, policyOf(t, routes+extraRoute+"\n")).Warnings() {
			texts += w.Text
		}
		if strings.Contains(texts, "add filters: [tenant]") != warns {
			t.Errorf("adding %s: got warnings %q, want one about the tenant filter: %t", extraRoute, texts, warns)
		}
	}
}
