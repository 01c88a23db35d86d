package console

import (
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routing"
)

func TestRoutes_ShowHowClientsSendKeys(t *testing.T) {
	f := newFixture(t)
	f.setPolicy(`routes:
  /a: {auth: required, key_scheme: Token, key_header: X-Key, key_query: api_key, upstream: "http://api", send_secret: true}
  /b: {auth: required, key_scheme: none}
  /c: {auth: off, key_query: unread}
issuers:
  https://login.test: {any_audience: true, scopes: [orders, stock], project_claim: tid}`)
	f.console.Edge = func() Edge { return Edge{Routes: routing.New(configs.Settings{}, f.console.Policy()).Routes()} }

	f.wantOrder("/routes", "Authorization: Token KEY", "X-Key: KEY", "?api_key=KEY", "receives the secret", "Authorization: KEY", "!unread",
		"any audience, scope orders and stock")
}
