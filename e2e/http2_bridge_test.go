package e2e

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

func isOverHTTP2(t testing.TB) bool { return strings.HasPrefix(t.Name(), "TestOverHTTP2/") }

// bridgeToHTTP2 makes the clients of a part of TestOverHTTP2 reach the gateway over HTTP/2.
func (g *gateway) bridgeToHTTP2() {
	if isOverHTTP2(g.t) {
		g.public = "http://" + h2test.Bridge(g.t, strings.TrimPrefix(g.public, "http://"))
	}
}
