package proxy_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/proxy"
	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
)

func withCapacityOfOne(s *configs.Settings) { s.UpstreamCapacity = 1 }

// requestText returns a raw request head. The line argument holds the method and path.
func requestText(line string, headers ...string) string {
	return line + " HTTP/1.1\r\nHost: x\r\n" + strings.Join(append(headers, ""), "\r\n") + "\r\n"
}

func (g *gateway) awaitQueued(n int) {
	g.t.Helper()
	testkit.Eventually(g.t, fmt.Sprint(n, " requests wait for a slot"), func() bool { return g.proxy.Waiting() == n })
}

func TestCapacity_IsHeldUntilTheResponseEnds(t *testing.T) {
	t.Parallel()
	const accept = "Accept: text/event-stream"
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if r.URL.Path == "/download" {
			flush(w)
			<-r.Context().Done()
		}
		serveEvents(w, r)
	})

	for name, request := range map[string]string{
		"download":                      requestText("GET /download"),
		"upload":                        requestText("POST /download", "Content-Length: 9000") + strings.Repeat("x", 9000),
		"streamed response":             requestText("POST /events", accept),
		"unannounced streamed response": requestText("POST /events"),
		"only asks for events":          requestText("GET /download", accept),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startGateway(t, upstream, withCapacityOfOne)
			holder, next := g.connect(), g.connect()
			holder.write(request)
			readHead(holder.r)

			next.write(requestText("GET /"))
			g.awaitQueued(1)

			_ = holder.Close()
			next.read(http.MethodGet).want(t, "the request that waited", "")
		})
	}
}

func TestCapacity_IsNotHeldBySubscriptions(t *testing.T) {
	t.Parallel()
	sockets, _ := startWebSocketUpstream(t)
	g := startGateway(t, startUpstream(t, serveEvents), withCapacityOfOne, func(s *configs.Settings) { s.UpstreamMaxWebSockets = 2 })
	g.setPolicy("routes: {/: {auth: optional}, /chat: {upstream: %q}}", sockets)

	g.openEvents("GET", "Accept: text/event-stream")
	g.openEvents("GET", "Accept: */*")
	g.openWebSocket()
	g.openWebSocket()

	// These wait for an event stream slot and a WebSocket slot, respectively.
	g.connect().write(requestText("GET /events", "Accept: text/event-stream"))
	g.connect().write(webSocketRequest)
	g.awaitQueued(2)

	if used := g.proxy.Slots()["capacity"]().Used; used != 0 {
		t.Errorf("with only subscriptions open or queued: got %d capacity slots in use, want 0", used)
	}
}

// If it were held, a few requests queued behind long streamed responses would block all other requests.
func TestCapacity_IsNotHeldWhileWaitingForAStreamSlot(t *testing.T) {
	t.Parallel()
	const accept = "Accept: text/event-stream"
	g := startGateway(t, startUpstream(t, serveEvents), func(s *configs.Settings) {
		s.UpstreamCapacity = 2
		s.UpstreamMaxWebSockets = 1
	})
	capacity := g.proxy.Slots()["capacity"]

	first, second := g.connect(), g.connect()
	first.write(requestText("POST /events", accept))
	readHead(first.r)
	second.write(requestText("POST /events", accept))
	g.awaitQueued(1)

	if used := capacity().Used; used != 1 {
		t.Fatalf("with one streamed response queued behind another: got %d capacity slots in use, want 1", used)
	}

	_ = first.Close()
	readHead(second.r)
	testkit.Eventually(t, "the second streamed response holds one capacity slot", func() bool { return capacity().Used == 1 })
}

func TestCapacity_IsMeasuredOnlyIfSet(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, serveEvents)
	if startGateway(t, upstream).proxy.Slots()["capacity"] != nil {
		t.Error("the capacity isn't limited, but is measured")
	}

	g := startGateway(t, upstream, withCapacityOfOne)
	g.openEvents("POST", "Accept: */*")
	waiter := g.connect()
	waiter.write(requestText("GET /"))
	g.awaitQueued(1)
	_ = waiter.Close()

	measure := g.proxy.Slots()["capacity"]
	testkit.Eventually(t, "the failed wait is counted", func() bool { return measure().Failed == 1 })
	if got := measure(); got.Limit != 1 || got.Used != 1 {
		t.Errorf("%d of %d slots are in use, want 1 of 1", got.Used, got.Limit)
	}
}

// busyGateway is a gateway whose only slot is taken.
type busyGateway struct {
	*gateway
	free      func()       // frees the slot
	forwarded atomic.Int64 // number of requests that reached the upstream, other than the one holding the slot
}

func startBusyGateway(t *testing.T, handle http.HandlerFunc, options ...func(*configs.Settings)) *busyGateway {
	t.Helper()
	freed := make(chan struct{})
	g := &busyGateway{free: func() { close(freed) }}
	g.gateway = startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/hold" {
			g.forwarded.Add(1)
			handle(w, r)
			return
		}

		flush(w)
		select {
		case <-freed:
		case <-r.Context().Done():
		}
	}), options...)
	g.proxy.StopWatching()

	holder := g.connect()
	holder.write(requestText("GET /hold"))
	readHead(holder.r)
	return g
}

// queue sends a request and returns once it is waiting for the slot.
func (g *busyGateway) queue(request string) *client {
	g.t.Helper()
	before := g.proxy.Waiting()
	c := g.connect()
	c.write(request)
	g.awaitQueued(before + 1)
	return c
}

func TestAfterAWait_CallerIsCheckedAgain(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	key := requestText("GET /a", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"}))
	anon := requestText("GET /a", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.Anon}))
	user := requestText("GET /a", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.AuthUser, UserID: "u"}))
	inQuery := requestText("GET /a?apikey="+newCredential(t, auth.Grant{Kind: auth.Anon, Project: project, KeyID: "k"}), "Accept: text/event-stream")
	preflight := requestText("OPTIONS /a", "Origin: http://app.test", "Access-Control-Request-Method: GET")

	const required = "routes: {/a: {auth: required, preflight: forward}}"
	revoked := fmt.Sprintf("projects: {%s: {revoked_keys: [k]}}", project)
	for name, c := range map[string]struct {
		request       string
		before, after string // policy before and after the request is queued
		elapsed       time.Duration
		status        int
		text          string
	}{
		"nothing changes": {request: key, before: required, after: required, status: 200},
		"revoked":         {request: key, before: "{}", after: revoked, status: 401, text: "this key was revoked"},
		"suspended": {
			request: key, before: "{}", after: fmt.Sprintf("projects: {%s: {suspended: fully}}", project),
			status: 403, text: "suspended",
		},
		"partly suspended": {
			request: key, before: "{}", after: fmt.Sprintf("projects: {%s: {suspended: partly}}", project),
			status: 200,
		},
		"expired":               {request: user, before: required, after: required, elapsed: 2 * time.Hour, status: 200},
		"route closed":          {request: key, before: "{}", after: "routes: {/a: {auth: deny}}", status: 403, text: "closed"},
		"credential now needed": {request: requestText("GET /a"), before: "{}", after: required, status: 401, text: "missing"},
		"anon key now refused":  {request: anon, before: "{}", after: required, status: 403, text: "An anon key is public"},
		"credential now checked": {
			request: key, before: "routes: {/a: {auth: off}}", after: required,
			status: 401, text: "while the request was waiting",
		},
		"now anonymous": {request: inQuery, before: "{}", after: revoked, status: 401, text: "while the request was waiting"},
		"no longer forwarded": {
			request: requestText("GET /a/locks"), before: "{}", after: "routes: {/a: {strip_prefix: true}}",
			status: 404, text: "not_found",
		},
		"preflight": {request: preflight, before: required, after: required, status: 200},
		"preflight now refused": {
			request: preflight, before: required, after: "routes: {/a: {auth: required, preflight: refuse}}",
			status: 401, text: "missing",
		},
		"preflight now closed": {
			request: preflight, before: required, after: "routes: {/a: {auth: deny}}",
			status: 403, text: "closed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBusyGateway(t, serveEvents, withCapacityOfOne)
			g.setPolicy("%s", c.before)
			waiter := g.queue(c.request)

			g.setPolicy("%s", c.after)
			g.ahead.Store(int64(c.elapsed))
			g.free()

			if r := waiter.read(http.MethodGet); r.StatusCode != c.status || !strings.Contains(r.body, c.text) {
				t.Errorf("after the wait: got %d %s, want %d with %q", r.StatusCode, r.body, c.status, c.text)
			}
			if wasSent := g.forwarded.Load() > 0; wasSent != (c.status == http.StatusOK) {
				t.Errorf("the upstream got the request: %t, want %t", wasSent, !wasSent)
			}
		})
	}
}

func TestAfterAWait_UpstreamGetsTheNewIdentity(t *testing.T) {
	t.Parallel()
	keys, token := startIssuer(t)
	g := startBusyGateway(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Header.Get(protocol.HeaderPermissions)) //nolint:gosec // only the test reads it
	}, withCapacityOfOne)

	const issuer = "issuers: {login: {jwks_url: '%s/keys', audience: api, project: %s, role: authenticated, permissions: [%s]}}"
	project := uuid.New()
	g.setPolicy(issuer, keys, project, "read, write")
	testkit.Eventually(t, "the keys are fetched", func() bool { return g.issuers.Status()["login"].Keys > 0 })
	waiter := g.queue(requestText("GET /", "Authorization: Bearer "+token))

	g.setPolicy(issuer, keys, project, "read")
	g.free()
	waiter.read(http.MethodGet).want(t, "the permissions that the upstream got", "read")
}

func TestAfterAWait_RequestGoesToTheCurrentInstances(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, serveEvents, withCapacityOfOne, withUpstreamSecret)
	proceed := make(chan struct{})
	moved := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/base/hold" {
			flush(w)
			select {
			case <-proceed:
			case <-t.Context().Done():
			}
		}
		_, _ = io.WriteString(w, r.URL.Path+" "+r.Header.Get(proxy.HeaderSecret)) //nolint:gosec // only the test reads it
	})
	waiter := g.queue(requestText("POST /a/b", "Content-Length: 2") + "hi")

	g.setPolicy("routes: {/a: {upstream: '%s/base', strip_prefix: true, send_secret: true}}", moved)
	holder := g.connect()
	holder.write(requestText("GET /a/hold"))
	readHead(holder.r)

	// The new upstream is busy too, so the request gives up its slot at the old one and queues again.
	g.free()
	g.get("/").want(t, "a later request to the old upstream", "")
	g.awaitQueued(1)

	close(proceed)
	waiter.read(http.MethodPost).want(t, "the request that waited", "/base/b "+upstreamSecret)
	if got := g.forwarded.Load(); got != 1 {
		t.Errorf("the old upstream got %d requests, want only the later one", got)
	}
}

func TestCapacity_SurvivesAChangeOfInstances(t *testing.T) {
	t.Parallel()
	a, b, c := startUpstream(t, serveEvents), startUpstream(t, serveEvents), startUpstream(t, serveEvents)
	g := startGateway(t, "", withCapacityOfOne)
	g.setPolicy("routes: {/: {upstream: [%q, %q]}}", a, b)
	g.openEvents("POST", "Accept: */*")

	for _, step := range []struct {
		instances string
		used      int
	}{{a + ", " + b + ", " + c, 1}, {b, 1}, {c, 0}} {
		g.setPolicy("routes: {/: {upstream: [%s]}}", step.instances)
		if got := g.proxy.Slots()["capacity"]().Used; got != step.used {
			t.Errorf("after a change to [%s], %d slots are in use, want %d", step.instances, got, step.used)
		}
	}
}

func TestAfterAWait_ClientIsCheckedAgain(t *testing.T) {
	t.Parallel()
	nothing := func(*net.TCPConn) {}
	halfClose := func(c *net.TCPConn) { _ = c.CloseWrite() }
	closeAll := func(c *net.TCPConn) { _ = c.Close() }
	reset := func(c *net.TCPConn) { _ = c.SetLinger(0); _ = c.Close() }

	for name, c := range map[string]struct {
		beforeWait, afterWait func(*net.TCPConn)
		isChecked             bool // true if the supervisor checks the client in between
		want                  int64
	}{
		"closed":                            {nothing, closeAll, true, 0},
		"reset":                             {reset, nothing, false, 0},
		"half-closed":                       {halfClose, nothing, true, 1},
		"half-closed, with no check so far": {halfClose, nothing, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBusyGateway(t, serveEvents, withMaxConns(1))
			conn, _ := g.queue(requestText("GET /")).Conn.(*net.TCPConn)

			c.beforeWait(conn)
			time.Sleep(proxy.LongWait)
			if c.isChecked {
				g.proxy.CheckClients()
			}
			c.afterWait(conn)
			g.free()

			g.awaitQueued(0)
			testkit.Eventually(t, "the slot is free", func() bool { return g.proxy.Slots()["request"]().Used == 0 })
			if got := g.forwarded.Load(); got != c.want {
				t.Errorf("the upstream got %d requests, want %d", got, c.want)
			}
		})
	}
}

func TestOverload_ReportsSlotOutcome(t *testing.T) {
	t.Parallel()
	fail := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

	for name, c := range map[string]struct {
		handle     http.HandlerFunc
		leaves     string // when the client disconnects: "before" or "during" the response, or "never"
		supervised bool
		want       slots.Outcome
	}{
		"response":                  {serveEvents, "never", false, slots.Finished},
		"upstream fails":            {fail, "never", false, slots.Finished},
		"client leaves":             {hang, "before", true, slots.Lost},
		"response comes too late":   {serveEvents, "before", false, slots.Lost},
		"client leaves in the body": {writeForever, "during", false, slots.Lost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proceed := make(chan struct{})
			g := startBusyGateway(t, func(w http.ResponseWriter, r *http.Request) {
				<-proceed
				c.handle(w, r)
			}, withCapacityOfOne)
			waiter := g.queue(requestText("POST /"))
			outcome := g.proxy.NewestOutcome()
			if got := outcome(); got != slots.Unused {
				t.Errorf("queued request: got outcome %d, want %d", got, slots.Unused)
			}

			g.free()
			testkit.Eventually(t, "the request is sent", func() bool { return g.forwarded.Load() == 1 })
			if c.leaves == "before" {
				_ = waiter.Close()
			}
			close(proceed)
			if c.leaves == "during" {
				readHead(waiter.r)
				_ = waiter.Close()
			}

			testkit.Eventually(t, "the slot is free", func() bool {
				if c.supervised {
					g.proxy.CheckClients()
				}
				return g.proxy.Slots()["capacity"]().Used == 0
			})
			if got := outcome(); got != c.want {
				t.Errorf("finished request: got outcome %d, want %d", got, c.want)
			}
		})
	}
}
