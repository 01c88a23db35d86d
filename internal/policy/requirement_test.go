package policy

import (
	"reflect"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

func TestRoutes_Requirements(t *testing.T) {
	for text, want := range map[string]Requirement{
		"{roles: authenticated}":    {Roles: []auth.Kind{auth.AuthUser}},
		"{roles: [], projects: []}": {Roles: []auth.Kind{}, Projects: []uuid.UUID{}},
		"{roles: [anon, anonymous], projects: [" + billing.String() + "], permissions: [a, '*']}": {
			Roles: []auth.Kind{auth.Anon, auth.Guest}, Projects: []uuid.UUID{billing}, Permissions: []string{"a", "*"},
		},
	} {
		if got := parse(t, "routes: {/a: {auth: "+text+"}}").Routes()[0]; got.Auth != AuthRequirement || !reflect.DeepEqual(*got.Requirement, want) {
			t.Errorf("auth %s: got requirement %+v, want %+v", text, got.Requirement, want)
		}
	}
	const route = "routes:\n  /a:\n    auth: "
	wantErrors(t, map[string]string{
		route + "":                                  "3: not nothing",
		route + "requirement":                       "3: must be off",
		route + "false":                             `3: write "off" in quotes`,
		route + "[anon]":                            "3: a mapping like {roles",
		route + "{}":                                "3: roles is missing",
		route + "{permissions: [a]}":                "3: roles is missing",
		route + "{roles: }":                         "3: is empty; write a value or a list",
		route + "{roles: anon, projects: }":         "3: is empty; write a value or a list",
		route + "{roles: anon, permissions: }":      "3: list the permissions that a caller must have",
		route + "{roles:[anon]}":                    "3: a colon and a space",
		route + "\n      roles: anon,authenticated": "4: as a list",
		route + "{roles: anon, projects: '" + billing.String() + "," + other.String() + "'}": "3: as a list",
		route + "{roles: anon, projects: " + uuid.Nil.String() + "}":                         "3: no credential has this project id",
		route + "{roles: anon, permissions: []}":                                             "3: restricts nothing",
		route + "{roles: [platform]}":                                                        "3: must be service_role, authenticated, anonymous or anon",
		route + "{roles: anon, projects: [shop]}":                                            "3: not a project id",
		route + "{roles: anon, permissions: [admin.*]}":                                      "3: wildcard or pattern",
		route + "{roles: anon, permissions: [$ADMIN]}":                                       "3: variable or placeholder",
		route + "\n      roles: anon\n      permissions: a,b":                                "5: as a list",
		route + "deny\n    preflight: forward":                                               "2: refuses preflights too",
		route + "required\n    preflight: off":                                               "4: must be forward or refuse",
	})
}

func TestRoutes_RejectExceptionsToDenyThatOpenNothing(t *testing.T) {
	wantErrors(t, map[string]string{
		"routes:\n  /: {auth: deny}\n  /a: {}":                   "3: inherits auth: deny from / and opens nothing; set its auth",
		"routes:\n  /: {auth: deny}\n  /a: {preflight: forward}": "3: which refuses preflights too; set its auth",
	})
}
