package proxy_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/policy/costrule"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	pricedRoute = "routes: {/: {auth: required, cost: 100, cost_field: tokens}}\n"
	chunkedHead = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
	lastChunk   = "0\r\n\r\n"
)

func chunk(text string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(text), text) }
func usageOf(n int) string     { return fmt.Sprintf(`{"tokens":%d}`, n) }

// pricedGateway is a gateway with a cost_field route. The test itself acts as the API.
type pricedGateway struct {
	*gateway
	meter    *usage.Meter
	project  uuid.UUID
	key      string // Authorization header line with the project's key
	accepted chan net.Conn
}

func startPricedGateway(t *testing.T, options ...func(*configs.Settings)) *pricedGateway {
	return startPricedGatewayOn(t, listen(t), options...)
}

func startPricedGatewayOn(t *testing.T, listener net.Listener, options ...func(*configs.Settings)) *pricedGateway {
	meter := usage.Start(usage.Config{Storage: usage.InMemory(), Allowed: func(uuid.UUID) usage.Allowance { return usage.Allowance{} }})
	t.Cleanup(func() { meter.Close(context.Background()) })

	g := &pricedGateway{meter: meter, project: uuid.New(), accepted: make(chan net.Conn)}
	g.key = "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: g.project, KeyID: "k"})
	upstream := startRawUpstream(t, func(conn net.Conn) {
		g.accepted <- conn
		<-t.Context().Done()
	})

	auditAll := func(s *configs.Settings) { s.AuditForwarded = configs.AuditAll }
	g.gateway = startGatewayOn(t, listener, upstream, append(options, auditAll)...)
	g.proxy.KeepTotals(meter)
	g.setPolicy(pricedRoute)
	return g
}

// call is a request that has reached the API.
type call struct {
	g        *pricedGateway
	id       string
	head     string // request head, as the API received it
	customer *client
	api      *client
}

func (g *pricedGateway) call(headers ...string) *call {
	return g.callWith("POST / HTTP/1.1", headers...)
}

func (g *pricedGateway) callWith(line string, headers ...string) *call {
	g.t.Helper()
	c := &call{g: g, id: uuid.NewString(), customer: g.connect()}
	lines := append([]string{line, "Host: x", g.key, "X-Volcano-Request-Id: " + c.id}, headers...)
	c.customer.write(strings.Join(lines, "\r\n") + "\r\n\r\n")

	c.api = newClient(g.t, receive(g.t, g.accepted, "the request at the API"))
	c.head = readHead(c.api.r)
	return c
}

// begin sends the response head and the first parts of the body, and waits until the customer has received them.
func (c *call) begin(parts ...string) {
	c.g.t.Helper()
	c.api.write(chunkedHead)
	readHead(c.customer.r)
	for _, part := range parts {
		c.api.write(chunk(part))
		c.customer.want(chunk(part))
	}
}

// awaitStream waits until a response whose head the customer has received counts as a stream. Without the wait, its
// events would depend on how quickly the machine delivers the body.
func (c *call) awaitStream() { time.Sleep(streamend.MinTime) }

// sendHeadAfterDisconnect is like begin for a customer who has disconnected. It waits for the request's forward event,
// so that the body arrives after that event.
func (c *call) sendHeadAfterDisconnect() {
	c.g.t.Helper()
	c.api.write(chunkedHead)
	testkit.Eventually(c.g.t, "the request has its forward event", func() bool { return len(c.g.audit.Recent()) > 0 })
}

// leave resets the customer's connection.
func (c *call) leave() {
	_ = c.customer.Conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a TCP connection
	_ = c.customer.Close()
}

func (g *pricedGateway) awaitAbandoned(n int) {
	g.t.Helper()
	testkit.Eventually(g.t, fmt.Sprint(n, " requests continue without their clients"), func() bool { return g.proxy.Abandoned() == n })
}

// wantEstimate waits until the service log explains that a cost was estimated for the given reason.
func (g *pricedGateway) wantEstimate(reason costrule.Reason) {
	g.t.Helper()
	testkit.Eventually(g.t, "the service log explains "+string(reason), func() bool { return g.log.Count(reason.Advice()) > 0 })
}

// wantCancelled waits until the gateway has closed the API's connection.
func (c *call) wantCancelled() {
	c.g.t.Helper()
	if _, err := io.Copy(io.Discard, c.api.r); err != nil && !strings.Contains(err.Error(), "reset") {
		c.g.t.Errorf("the API's connection stayed open: %v", err)
	}
}

// wantEvents waits for the request to end and checks its audit events. Each is formatted as
// "OPERATION STATUS CODE by ENDED_BY: CREDITS", followed by "estimated" if the cost was estimated.
func (c *call) wantEvents(what string, want ...string) {
	c.g.t.Helper()
	read := func() string {
		var all []string
		for _, line := range c.g.audit.Recent() {
			if e, err := audit.ParseEntry(line); err == nil && e.RequestID == c.id {
				text := fmt.Sprintf("%s %d %s by %s: %d", e.Operation, e.Status, e.Code, e.EndedBy, e.Credits)
				if e.CostEstimated {
					text += " estimated"
				}
				all = append(all, strings.NewReplacer("  by : ", ": ", " by : ", ": ", "  ", " ").Replace(text))
			}
		}
		return strings.Join(all, ", ")
	}

	testkit.Eventually(c.g.t, what+": the request has an event", func() bool { return read() != "" })
	testkit.Eventually(c.g.t, what+": the request is over", func() bool { return !c.g.proxy.IsInProgress(c.id) })
	if got := read(); got != strings.Join(want, ", ") {
		c.g.t.Errorf("%s: the events are %q, want %q", what, got, strings.Join(want, ", "))
	}
}

func TestCostField_BodySentWithHeadersIsBilledInForwardEvent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status   int
		body     string
		want     int
		warnings int
	}{
		{200, usageOf(7), 7, 0},
		{200, usageOf(0), 0, 0},
		{200, usageOf(5000) + usageOf(9), 5000, 0},
		{200, `{}`, 100, 1},
		{200, usageOf(1000000001), 100, 1},
		{302, `{}`, 100, 1},
		{307, `{}`, 0, 0},
		{400, `{}`, 0, 0},
		{500, `{}`, 0, 0},
		{500, usageOf(3), 3, 0},
	} {
		g := startPricedGateway(t)
		for _, framed := range []string{
			fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(c.body), c.body),
			"Transfer-Encoding: chunked\r\n\r\n" + chunk(c.body[:1]) + chunk(c.body[1:]) + lastChunk,
		} {
			response := fmt.Sprintf("HTTP/1.1 %d X\r\nConnection: close\r\n%s", c.status, framed)
			call := g.call()
			call.api.write(response)
			if got := call.customer.read(http.MethodPost); got.body != c.body {
				t.Errorf("%q: the client got body %q, want %q", response, got.body, c.body)
			}

			// On a busy machine, even this body may take long enough to count as a stream.
			forward := fmt.Sprintf(`"credits":%d,"status":%d`, c.want, c.status)
			if c.want == 0 {
				forward = fmt.Sprintf(`"upstream":"%s","status":%d`, call.api.LocalAddr(), c.status)
			}
			testkit.Eventually(t, "the request is over", func() bool { return !g.proxy.IsInProgress(call.id) })
			isLogged := false
			for _, line := range g.audit.Recent() {
				isForward := strings.Contains(string(line), `"operation":"forward"`)
				isLogged = isLogged || isForward && strings.Contains(string(line), call.id)
				if isForward && !strings.Contains(string(line), forward) || !isForward && strings.Contains(string(line), "credits") {
					t.Errorf("%q: got audit line %s, want %s in the forward event and no credits in any other", response, line, forward)
				}
			}
			if !isLogged {
				t.Errorf("%q: got no forward event, want one with %s", response, forward)
			}
			if got := min(1, g.log.Count("cost field", "route=/ field=tokens")); got != c.warnings {
				t.Errorf("%q: the service log has %q, want %d warnings", response, g.log, c.warnings)
			}
		}
	}
}

func TestCostField_RemovesAcceptEncoding(t *testing.T) {
	t.Parallel()
	head := startPricedGateway(t).call("Accept-Encoding: gzip", "accept_encoding: br").head
	if strings.Contains(strings.ToLower(head), "encoding") {
		t.Errorf("the API got %q, want no Accept-Encoding", head)
	}
}

// The credits must already be counted by the time the customer receives the last byte.
func TestCostField_IsChargedBeforeTheLastBytes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ head, rest string }{
		"chunked":      {chunkedHead, chunk(usageOf(7)) + lastChunk},
		"known length": {"HTTP/1.1 200 OK\r\nContent-Length: 12\r\n\r\n", usageOf(7)},
	} {
		g := startPricedGateway(t)
		settling, resume := g.stallSettlement()
		g.setPolicy(pricedRoute + "default: {credits_per_day: 1000}")

		call := g.call()
		call.api.write(c.head)
		readHead(call.customer.r)
		call.api.write(c.rest)

		receive(t, settling, name+": the settlement")
		_ = call.customer.SetReadDeadline(time.Now().Add(time.Millisecond))
		if early, _ := call.customer.r.Peek(1); len(early) > 0 {
			t.Errorf("%s: the client got its last bytes before the settlement", name)
		}

		resume()
		_ = call.customer.SetReadDeadline(time.Now().Add(testTimeout))
		call.customer.want(c.rest)
	}
}

func TestCostField_DisconnectedClientPaysActualCost(t *testing.T) {
	t.Parallel()
	const final = "stream 200 by client: 4000"
	for name, c := range map[string]struct {
		leave func(*call)
		want  []string
	}{
		"before any cost is reported":   {func(c *call) { c.begin("{}"); c.leave() }, []string{"forward 200: 0", final}},
		"after a tiny cost is reported": {func(c *call) { c.begin(usageOf(1), usageOf(1)); c.leave() }, []string{"forward 200: 0", final}},
		"by closing only its sending side": {func(c *call) {
			c.begin(usageOf(1))
			_ = c.customer.Conn.(*net.TCPConn).CloseWrite() //nolint:errcheck // a TCP connection
		}, []string{"forward 200: 0", final}},
		"long before the headers": {func(c *call) {
			c.leave()
			c.g.awaitAbandoned(1)
			c.sendHeadAfterDisconnect()
		}, []string{"forward 499 client_left: 0", "stream 499 by client: 4000"}},
	} {
		g := startPricedGateway(t)
		call := g.call()
		c.leave(call)
		g.awaitAbandoned(1)

		// The reported cost rises only after the disconnect, so the gateway can't treat it as a running total.
		call.api.write(chunk(usageOf(2)) + chunk(usageOf(3)))
		call.api.write(chunk(usageOf(4000)) + lastChunk)
		call.wantEvents("leaving "+name, c.want...)
		g.awaitAbandoned(0)
	}
}

// The supervisor usually hasn't noticed that these connections closed. The only sign is that the server fails to start
// the response.
func TestCostField_ChargesActualCostIfConnectionClosesJustBeforeHeaders(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line string
		end  func(*call)
	}{
		"the client resets it":         {"POST / HTTP/1.1", (*call).leave},
		"an HTTP/1.0 client resets it": {"POST / HTTP/1.0", (*call).leave},
		"the gateway closes it":        {"POST / HTTP/1.1", func(c *call) { c.g.proxy.CloseClient(c.id) }},
	} {
		// Unlike the gateway's own connections on Linux, a plain connection fails to set any deadline once it's closed.
		plain, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		g := startPricedGatewayOn(t, plain)

		call := g.callWith(c.line)
		c.end(call)
		call.sendHeadAfterDisconnect()
		g.awaitAbandoned(1)
		call.api.write(chunk(usageOf(4000)) + lastChunk)

		testkit.Eventually(t, name+": the end event has the actual cost", func() bool {
			lines := g.audit.Recent()
			return len(lines) == 2 && strings.Contains(string(lines[1]), `"credits":4000,`)
		})
		g.awaitAbandoned(0)
	}
}

func TestCostField_AbandonedStreamKeepsItsPermit(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t)
	g.setPolicy(pricedRoute + "default: {concurrent_requests: 1}")
	g.store.decide = func() (store.Decision, error) { return store.Decision{}, store.ErrDown } // fall back to the gateway's local count

	abandoned := g.call()
	abandoned.begin(usageOf(1))
	abandoned.leave()
	g.awaitAbandoned(1)
	g.get("/", g.key).want(t, "a request while the gateway drains the abandoned response", "429")

	abandoned.api.write(chunk(usageOf(7)) + lastChunk)
	abandoned.wantEvents("an abandoned stream with a permit", "forward 200: 0", "stream 200 by client: 7")
	g.call() // reaching the API proves that the permit was released
}

func TestCostField_ClientThatDoesNotReadPaysActualCost(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t)
	g.proxy.SetBodyIdleTimeout(100 * time.Millisecond)

	call := g.call()
	call.api.write(chunkedHead + chunk(usageOf(1)))
	for filler := chunk(strings.Repeat(" ", 1<<20)); g.proxy.Abandoned() == 0; {
		call.api.write(filler)
	}
	call.api.write(chunk(usageOf(4000)) + lastChunk)
	call.wantEvents("a client that doesn't read", "forward 200: 0", "forward 200 response_incomplete by client: 4000")
}

func TestCostField_StalledClientPaysRouteCostIfAPIGivesUp(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).call()
	call.begin(usageOf(1))

	filler := chunk(strings.Repeat(" ", 1<<20))
	for err := error(nil); err == nil; {
		_ = call.api.SetWriteDeadline(time.Now().Add(2 * time.Second))
		_, err = io.WriteString(call.api, filler)
	}
	_ = call.api.Close()

	_, _ = io.Copy(io.Discard, call.customer.r)
	call.wantEvents("a client that stalls", "forward 200: 0", "forward 200 response_incomplete by api: 100 estimated")
}

func TestCostField_FailedUploadPaysActualCost(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*call){
		"leaving during the upload": (*call).leave,
		"exceeding max_body":        func(c *call) { c.customer.write(chunk(strings.Repeat("x", 2000))) },
	} {
		g := startPricedGateway(t)
		g.setPolicy("routes: {/: {auth: required, cost: 100, cost_field: tokens, max_body: 1KiB, buffer_body: false}}")
		call := g.callWith("POST / HTTP/1.1\r\nTransfer-Encoding: chunked")
		call.begin(usageOf(1))
		end(call)
		g.awaitAbandoned(1)

		call.api.write(chunk(usageOf(4000)) + lastChunk)
		call.wantEvents(name, "forward 200: 0", "stream 200 by client: 4000")
	}
}

func TestCostField_DisconnectCancelsResponseWithRunningTotal(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).call()
	call.begin(usageOf(1), usageOf(2))
	call.leave()
	call.wantCancelled()
	call.wantEvents("disconnecting during a running total", "forward 200: 0", "stream 200 by client: 2")
}

func TestCostField_ChargesForTruncatedStream(t *testing.T) {
	t.Parallel()
	revoke := func(c *call) { c.g.setPolicy(pricedRoute+"projects: {%s: {revoked_keys: [k]}}", c.g.project) }
	stop := func(c *call) { c.g.proxy.Cancel() }
	breakOff := func(c *call) { _ = c.api.Close() }
	for name, c := range map[string]struct {
		numbers []string
		end     func(*call)
		want    string
	}{
		"by the policy, after a tiny number":    {[]string{usageOf(1)}, revoke, "policy: 100 estimated"},
		"by a shutdown, after a high number":    {[]string{usageOf(500)}, stop, "shutdown: 500 estimated"},
		"by a shutdown, before any number":      {nil, stop, "shutdown: 100 estimated"},
		"by a shutdown, during a running total": {[]string{usageOf(1), usageOf(2)}, stop, "shutdown: 2"},
		"by the API, after a tiny number":       {[]string{usageOf(1)}, breakOff, "api: 1 estimated"},
		"by the API, after a 0":                 {[]string{usageOf(0)}, breakOff, "api: 0 estimated"},
		"by the API, before any number":         {nil, breakOff, "api: 100 estimated"},
	} {
		call := startPricedGateway(t).call()
		call.begin(c.numbers...)
		c.end(call)
		call.wantEvents(name, "forward 200: 0", "forward 200 response_incomplete by "+c.want)
	}
}

func TestCostField_WarnsAboutFieldsNeverSeenInAResponse(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t)
	g.setPolicy("routes: {/: {auth: required, cost: 100, cost_field: in + cached + 5*outptu + resoning}}")

	// Only the first body has cached tokens. The last two trigger other warnings.
	for _, body := range []string{`{"in":1,"cached":2,"output":3}`, `{"in":1,"output":3}`, `{}`, `{"in":1000000001}`} {
		call := g.call()
		call.api.write(fmt.Sprintf("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
		call.customer.read(http.MethodPost)
	}

	for text, want := range map[string]bool{
		"has included outptu": true, "has included resoning": true, "no whole number": true, "was ignored": true, "has included cached": false,
	} {
		if got := g.log.Count(text) > 0; got != want {
			t.Errorf("service log contains %q: got %v, want %v; log: %s", text, got, want, g.log)
		}
	}
}

// If the gateway stops, each request that the meter still counts as unbilled leaves a gap in the usage data.
func TestCostField_RequestIsUnbilledUntilItIsCharged(t *testing.T) {
	t.Parallel()
	for route, want := range map[string][3]int{ // before the headers, during the body, and after it
		"cost: 100, cost_field: tokens": {1, 1, 0},
		"cost: 100":                     {1, 0, 0},
		"cost: 0":                       {0, 0, 0},
	} {
		g := startPricedGateway(t)
		g.setPolicy("routes: {/: {auth: required, %s}}", route)

		var got [3]int
		call := g.call()
		got[0] = testkit.Await(want[0], g.meter.Unbilled)
		call.begin(usageOf(7))
		got[1] = g.meter.Unbilled()
		call.api.write(lastChunk)
		call.customer.want(lastChunk)
		got[2] = g.meter.Unbilled()

		if got != want {
			t.Errorf("with %s: got unbilled request counts %v, want %v", route, got, want)
		}
	}
}

func TestCostField_AbandonedStreamEndsAfterTimeout(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t, withTimeout(shortTimeout))
	call := g.call()
	call.begin(usageOf(1))
	call.leave()

	call.wantCancelled()
	call.wantEvents("an abandoned stream that never ends", "forward 200: 0", "stream 200 by client: 100 estimated")
	g.wantEstimate(costrule.Timeout)
	g.awaitAbandoned(0)
}

func TestCostField_CancelsAbandonedStreamsBeyondTheLimit(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t, withMaxConns(4))
	first, second := g.call(), g.call()
	first.begin(usageOf(1))
	second.begin(usageOf(1))

	first.leave()
	g.awaitAbandoned(1)
	second.leave()
	second.wantCancelled()
	second.wantEvents("beyond the limit", "forward 200: 0", "stream 200 by client: 100 estimated")
	g.wantEstimate(costrule.TooManyAbandoned)

	first.api.write(chunk(usageOf(7)) + lastChunk)
	first.wantEvents("within the limit", "forward 200: 0", "stream 200 by client: 7")
}

func TestCostField_WebSocketIsChargedOnlyTheRouteCost(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).callWith("GET / HTTP/1.1", "Connection: Upgrade", "Upgrade: websocket")
	call.api.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n\x81\x0f" + usageOf(4000))
	readHead(call.customer.r)
	_ = call.api.Close()
	call.wantEvents("a WebSocket", "forward 101: 100", "stream 101 by api: 0")
}

// stallSettlement makes the store admit every request, and blocks its second call (the settlement) until resume is called.
func (g *pricedGateway) stallSettlement() (settling <-chan struct{}, resume func()) {
	began := make(chan struct{})
	stall, resume := context.WithCancel(g.t.Context())
	g.store.decide = func() (store.Decision, error) {
		if isSettlement := len(g.store.commands) == 2; isSettlement {
			close(began)
			<-stall.Done()
		}
		reserved := ratelimit.NewCounts(100)
		return store.Decision{At: time.Now(), Quota: ratelimit.Result{Admitted: true, Taken: reserved, Reserved: reserved}}, nil
	}
	return began, resume
}

func TestCostField_AppliesToNestedRoutesAndSuffixes(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/chat/long", "/chat.json"} {
		g := startPricedGateway(t)
		g.setPolicy("routes: {/: {auth: required, cost: 1}, /chat: {cost: 100, cost_field: tokens}, /chat/long: {timeout: 5m}}")

		c := g.callWith("POST " + path + " HTTP/1.1")
		c.begin()
		c.awaitStream()
		c.api.write(chunk(usageOf(7)) + lastChunk)
		c.wantEvents(path, "forward 200: 0", "stream 200 by api: 7")
	}
}
