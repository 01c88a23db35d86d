package routing

import (
	"fmt"
	"strings"
	"testing"
)

func TestFilters_RejectRouteThatDropsThoseOfAPattern(t *testing.T) {
	const routes = "/: {auth: required, IGNORES}\n/t/{id}/*: {auth: required, filters: [tenant]}\n"
	for extraRoute, isRejected := range map[string]bool{
		"/t/own: {auth: required}":                             true,
		"GET /t/{id}/*: {auth: required}":                      true,
		"/t/{id}/files/*: {auth: required, filters: [other]}":  true,
		"/t/{id}/files/*: {auth: required, filters: [tenant]}": false,
		"/t/own: {auth: required, filters: none}":              false,
		"/t: {auth: required}":                                 false,
		"/t/own: {auth: deny}":                                 false,
	} {
		texts := fmt.Sprint(Check(withAPI, policyOf(t, routes+extraRoute)))
		if strings.Contains(texts, "add filters: [tenant]") != isRejected {
			t.Errorf("adding %s: got error %q, want one about the tenant filter: %t", extraRoute, texts, isRejected)
		}
	}
}
