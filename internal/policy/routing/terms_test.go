package routing

import (
	"errors"
	"fmt"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestTerms_MethodOrPathVariantsCannotEvadeRateLimit(t *testing.T) {
	const text = `
routes:
  /:         {auth: required, limit_groups: %[1]s}
  POST /a:   {auth: required, limit_groups: %[1]s}
  DELETE /a: {auth: required, limit_groups: %[2]s}
  /other:    {auth: required, limit_groups: [x, y]}
plans:
  free: {routes: {x: {requests_per_hour: 5}, y: {caller_requests_per_10s: 5}, %[3]s}}`

	for _, c := range []struct {
		otherGroups, deleteGroups, extraLimit string
		isRefused                             bool
	}{
		{"[]", "x", "", true},
		{"y", "x", "", true},
		{"x", "[x, y]", "", true},
		{"x", "x", "DELETE /a: {requests_per_second: 5}", true},
		{"[y, x]", "[x, y]", "", false},
		{"[x, y]", "y", "", false},
		{"[]", "without_limit", "", false},
	} {
		parsed, err := policy.Parse("p", fmt.Appendf(nil, text, c.otherGroups, c.deleteGroups, c.extraLimit))
		if err != nil {
			t.Fatal(err)
		}
		table := New(withAPI, parsed)

		for _, request := range []Request{
			{Method: "POST", Path: "/a"},
			{Method: "GET", Path: "/a", Overrides: true},
			{Method: "DELETE", Path: "/A"},
		} {
			_, err := table.Match(&request)
			if _, isRefused := errors.AsType[*StricterRouteError](err); isRefused != c.isRefused {
				t.Errorf("case %+v, request %+v: got error %v, want refused: %t", c, request, err, c.isRefused)
			}
		}
	}
}
