package proxy_test

import (
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestCostHeader_InATrailerIsReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ headers, want string }{
		"declared":         {"Trailer: Digest, x-cost\r\n", "forward 200: 100 estimated"},
		"undeclared":       {"", "forward 200: 100"},
		"also in a header": {"Trailer: X-Cost\r\nX-Cost: 3\r\n", "forward 200: 3"},
	} {
		g := startPricedGateway(t)
		g.setPolicy("routes: {/: {auth: required, cost: 100, cost_header: X-Cost}}")
		call := g.call()
		call.api.write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n" + c.headers + "\r\n")
		readHead(call.customer.r)
		call.awaitStream()
		call.api.write(chunk("a") + "0\r\nX-Cost: 7\r\n\r\n")

		call.wantEvents(name, c.want, "stream 200 by api: 0")
		testkit.Eventually(t, name+": the service log warns of the trailer", func() bool { return g.log.Count("in a trailer") > 0 })
	}
}
