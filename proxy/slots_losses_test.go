package proxy_test

import (
	"io"
	"net"
	"net/http"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

const plainRequest = "GET / HTTP/1.1\r\nHost: x\r\n\r\n"

func TestOverload_CountsClientsThatLeave(t *testing.T) {
	t.Parallel()
	conns := make(chan net.Conn, 10)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		conns <- conn
		<-t.Context().Done()
	}), func(s *configs.Settings) { s.UpstreamMaxConns = 1 })
	untilQueue := func(what string, wantWaiting, wantLost int) {
		testkit.Eventually(t, what, func() bool {
			waiting, lost := g.proxy.Queue()
			return waiting == wantWaiting && lost == wantLost
		})
	}

	failing := g.connect()
	failing.write(plainRequest)
	upstream := receive(t, conns, "the first request")
	var clients []*client
	for i := range 3 {
		clients = append(clients, g.connect())
		clients[i].write(plainRequest)
		untilQueue("the request waits", i+1, 0)
	}

	_ = upstream.Close()
	if r := failing.read(http.MethodGet); r.StatusCode != http.StatusBadGateway {
		t.Fatalf("the upstream closed the connection, and the status is %d, want 502", r.StatusCode)
	}
	untilQueue("the next request has the slot, and the upstream's failure isn't a loss", 2, 0)

	_ = clients[1].Close()
	untilQueue("the request that waited is lost", 1, 1)

	_ = clients[0].Close()
	untilQueue("the request that had the slot is lost", 0, 2)
}

func TestOverload_CountsTimeouts(t *testing.T) {
	t.Parallel()
	silent := startRawUpstream(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	g := startGateway(t, silent, func(s *configs.Settings) {
		s.UpstreamMaxConns = 1
		s.UpstreamTimeout = shortTimeout / 4
	})

	var clients []*client
	testkit.Eventually(t, "a request times out while others wait", func() bool {
		c := g.connect()
		c.write(plainRequest)
		clients = append(clients, c)
		_, lost := g.proxy.Queue()
		return lost > 0
	})

	for _, c := range clients {
		if r := c.read(http.MethodGet); r.StatusCode != http.StatusGatewayTimeout {
			t.Errorf("the upstream is silent, and the status is %d, want 504", r.StatusCode)
		}
	}
}
