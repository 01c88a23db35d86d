package proxy_test

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// strictGateway is a gateway with a strict audit log whose writes block until the test calls log.Open.
type strictGateway struct {
	*gateway
	log       *testkit.GatedLog
	project   uuid.UUID
	key       string // Authorization header line with a service-role key
	forwarded atomic.Int64
}

func startStrictGateway(t *testing.T) *strictGateway {
	g := &strictGateway{log: testkit.NewGatedLog(), project: uuid.New()}
	g.gateway = startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) { g.forwarded.Add(1) }))
	g.key = "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: g.project, KeyID: "k"})

	// Serve the same proxy from a second app that uses the strict log.
	g.audit = requesttest.NewKeptAudit(g.log, request.AuditConfig{Strict: true, Logger: slog.New(slog.DiscardHandler)})
	app := server.NewApp(server.Observer{Audit: g.audit.Audit}, g.proxy.Handle)
	listener := listen(t)
	g.addr = listener.Addr().String()

	t.Cleanup(func() { _ = g.audit.Close(context.Background()) })
	testkit.ServeApp(t, app, listener)
	t.Cleanup(g.log.Open) // shutdown waits for requests that are blocked on the log
	return g
}

func (g *strictGateway) expectContinue() string {
	return requestText("POST /orders", g.key, "Expect: 100-continue", "Content-Length: 4")
}

func TestStrictAudit_StuckLogRefusesCustomersBeforeReadingBody(t *testing.T) {
	t.Parallel()
	g := startStrictGateway(t)

	c := g.connect()
	c.write(g.expectContinue())
	if head := readHead(c.r); !strings.HasPrefix(head, "HTTP/1.1 503") {
		t.Errorf("request with Expect: 100-continue: got %q, want 503", head)
	}
	if p := g.get("/", g.key).errorResponse(); p.Code != "audit_unavailable" || p.Outcome != "not_applied" || g.forwarded.Load() > 0 {
		t.Errorf("authenticated request: got %+v with %d requests forwarded, want audit_unavailable, not_applied and none forwarded", p, g.forwarded.Load())
	}
	if !g.get("/", g.key).Close {
		t.Error("the connection stayed open after a refusal, so a retry can't reach another gateway")
	}
	g.get("/").want(t, "an unauthenticated client", "")

	g.log.Open()
	testkit.Eventually(t, "all refusals are logged", func() bool { return g.log.Count(`"code":"audit_unavailable"`) == 3 })
}

func TestStrictAudit_RechecksAccessAfterALongWait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		meanwhile func(*strictGateway)
		want      string
	}{
		"no change":      {func(*strictGateway) {}, ""},
		"a revoked key":  {func(g *strictGateway) { g.setPolicy("projects: {%s: {revoked_keys: [k]}}", g.project) }, "401"},
		"a denied route": {func(g *strictGateway) { g.setPolicy("routes: {/: {auth: deny}}") }, "403"},
	} {
		g := startStrictGateway(t)
		waiter := g.connect()
		waiter.write(requestText("GET /", g.key))

		receive(t, g.log.Blocked(), "the first line")
		c.meanwhile(g)
		time.Sleep(100 * time.Millisecond) // long enough to trigger the recheck
		g.log.Open()
		waiter.read(http.MethodGet).want(t, name, c.want)
	}
}

func TestStrictAudit_ExpectContinueRequestIsLoggedTwice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ body, status string }{"with its body": {"body", "200"}, "without": {"", "400"}} {
		g := startStrictGateway(t)
		g.log.Open()

		client := g.connect()
		client.write(g.expectContinue())
		if head := readHead(client.r); !strings.HasPrefix(head, "HTTP/1.1 100") || g.log.Count(`"begins":"forward"`) != 1 {
			t.Fatalf("%s: got %q while the log had %q; want 100 Continue after the first line", name, head, g.log)
		}

		client.write(c.body)
		if c.body == "" {
			_ = client.Conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a TCP connection
			_ = client.Close()
		} else {
			client.read(http.MethodPost)
		}

		id, _, _ := strings.Cut(g.log.String(), ",")
		testkit.Eventually(t, name+", the regular audit line follows", func() bool {
			return g.log.Count(id, `"operation":"forward"`, `"path":"/orders"`, `"status":`+c.status) == 1
		})
		if got := g.log.Count(`"begins"`); got != 1 {
			t.Errorf("%s: got %d lines with a begins field, want 1", name, got)
		}
	}
}
