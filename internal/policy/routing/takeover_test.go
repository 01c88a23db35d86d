package routing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

func TestTakeover_MustMentionWhatItLifts(t *testing.T) {
	const text = `routes:
  /: {auth: required, api_ignores_method_field: true}
  /t/{id}/*: {%s}
  %s
default: {routes: {%s}}`
	const hourly = `"/t/{id}/*": {requests_per_hour: 5}`

	for _, c := range []struct{ name, pattern, added, limits, want string }{
		{name: "price", pattern: "cost: 5", added: "/t/own: {timeout: 5m}", want: "p:4: routes./t/own: takes over /t/own from route /t/{id}/* (line 3)"},
		{name: "price, by a pattern", pattern: "cost: 5, cost_header: N", added: "GET /t/{id}/a: {}", want: "add cost: 5 and cost_header: N, or cost: 0"},
		{name: "price lifted", pattern: "cost: 5", added: "/t/own: {cost: 0}"},
		{name: "not billable", pattern: "cost: 5", added: "/t/own: {billable: false}"},
		{name: "public", pattern: "cost: 5", added: "/t/own: {auth: off}", limits: hourly},
		{name: "denied", pattern: "cost: 5", added: "/t/own: {auth: deny}", limits: hourly},
		{name: "below a denied route", pattern: "cost: 5", added: "/t/own: {auth: deny}\n  /t/own/a: {auth: required}", want: "add cost: 5"},
		{name: "below a route that mentions it", pattern: "cost: 5", added: "/t/own: {cost: 0}\n  /t/own/a: {}"},
		{name: "no overlap", pattern: "cost: 5", added: "/other: {}", limits: hourly},

		{name: "limit", added: "/t/own: {}", limits: hourly, want: "set requests_per_hour for /t/own under default.routes"},
		{name: "limit lifted", added: "/t/own: {}", limits: hourly + ", /t/own: {requests_per_hour: unlimited}"},
		{name: "group", pattern: "limit_groups: g", added: "/t/own: {}", limits: "g: {requests_per_hour: 5}", want: "add limit_groups: [g]"},
		{name: "group lifted", pattern: "limit_groups: g", added: "/t/own: {limit_groups: []}", limits: "g: {requests_per_hour: 5}"},
		{name: "body size", pattern: "max_body: 1MB", added: "/t/own: {}", want: "add max_body: 1MB"},

		{name: "auth", pattern: "auth: service_role", added: "/t/own: {timeout: 5m}", want: "give it its own auth"},
		{name: "auth lifted", pattern: "auth: service_role", added: "/t/own: {auth: required}"},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := fmt.Sprintf(text, c.pattern, c.added, c.limits)
			parsed, err := policy.Parse("p", []byte(file))
			if err != nil {
				t.Fatal(err)
			}
			if err := Check(withAPI, parsed); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("Check error for\n%s\ngot:  %v\nwant: %q", file, err, c.want)
			}
		})
	}
}
