package console

import (
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/transport/upstream"
)

func TestRoutes_ListEachInstanceOnce(t *testing.T) {
	f := newFixture(t)
	f.setPolicy(`routes:
  /a: {auth: required, upstream: "http://api.test/v1"}
  /b: {auth: required, upstream: "http://api.test/v2"}`)
	routes := routing.New(configs.Settings{}, f.console.Policy()).Routes()
	service := routes[1].Target.Service()
	f.edge = Edge{Routes: routes, Instances: []upstream.Status{
		{Service: service, Address: "10.0.0.8:80", State: "up", Active: 3},
		{Service: service, Address: "10.0.0.9:80", State: "up"},
	}}

	page := f.do(http.MethodGet, "/routes", "").Body.String()
	for _, text := range []string{"10.0.0.8:80", "10.0.0.9:80", "3 active"} {
		if got := strings.Count(page, text); got != 1 {
			t.Errorf("with two routes to one upstream, the page has %q %d times, want once", text, got)
		}
	}
}
