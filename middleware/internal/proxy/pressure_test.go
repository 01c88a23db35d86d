package proxy_test

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// The test listener's size, and the thresholds that package shares derives from it.
const (
	listenerSize     = 32
	maxWithQueuing   = listenerSize * 3 / 4   // beyond this, a request can't wait for a slot
	maxForwarded     = listenerSize * 15 / 16 // the rest is reserved for locks
	beforeLastEighth = maxForwarded - maxForwarded/8
)

// hungGateway has a small listener, and an upstream that never responds.
type hungGateway struct {
	*gateway
	arrived atomic.Int64 // number of requests that reached the upstream
	held    int          // number of requests waiting for a slot or a response
}

func startHungGateway(t *testing.T, options ...func(*configs.Settings)) *hungGateway {
	g := &hungGateway{}
	upstream := startRawUpstream(t, func(conn net.Conn) {
		_, _ = conn.Read(make([]byte, 1))
		g.arrived.Add(1)
		<-t.Context().Done()
	})

	listener := clientconn.Limit(listen(t).Listener, listenerSize)
	listener.Trusted = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}
	g.gateway = startGatewayOn(t, listener, upstream, options...)
	return g
}

// fillTo sends copies of request until the gateway holds total requests.
func (g *hungGateway) fillTo(total int, request string) {
	g.t.Helper()
	for g.held < total {
		g.connect().write(request)
		g.held++
	}

	if got := testkit.Await(total, func() int { return int(g.arrived.Load()) + g.proxy.Waiting() }); got != total {
		g.t.Fatalf("the gateway holds %d requests, want %d", got, total)
	}
}

func (r response) wantUnsent(t *testing.T, what string) {
	t.Helper()
	p := r.errorResponse()
	if r.StatusCode != http.StatusGatewayTimeout || p.Code != protocol.CodeUpstreamTimeout || !strings.Contains(p.Text, "was not sent") {
		t.Errorf("%s got %d %s, want a 504 that says that it was not sent", what, r.StatusCode, r.body)
	}
}

func (g *hungGateway) wantFailed(kind string, want int) {
	g.t.Helper()
	if got := g.proxy.Slots()[kind]().Failed; got != want {
		g.t.Errorf("got %d failures in the metrics for %s slots, want %d", got, kind, want)
	}
}

func TestPressure_NearlyFullListenerReturns504InsteadOfQueuing(t *testing.T) {
	t.Parallel()
	for kind, option := range map[string]func(*configs.Settings){
		"request":  func(s *configs.Settings) { s.UpstreamMaxConns = 1 },
		"capacity": withCapacityOfOne,
	} {
		g := startHungGateway(t, option)
		g.fillTo(maxWithQueuing, requestText("GET /"))
		g.get("/").wantUnsent(t, "a request beyond three quarters")
		g.wantFailed(kind, 1)
		if got := strings.Join(g.proxy.Warnings(), "; "); !strings.Contains(got, "running out of client connections") {
			t.Errorf("with a full queue, the warnings are %q, want one about connections", got)
		}

		if kind == "request" {
			g.fillTo(maxWithQueuing+1, webSocketRequest) // WebSocket slots are still free
		}
	}
}

func TestPressure_LastSixteenthOfListenerIsNotUsedForForwarding(t *testing.T) {
	t.Parallel()
	g := startHungGateway(t)
	g.setPolicy("routes: {/: {auth: optional}, /private: {auth: required}}")

	continued := g.connect()
	continued.write(requestText("POST /", "Expect: 100-continue", "Content-Length: 1"))
	readHead(continued.r)

	g.fillTo(maxForwarded, requestText("GET /"))
	continued.write("x")
	continued.read(http.MethodPost).wantUnsent(t, "a request that was admitted before its body")
	g.get("/").wantUnsent(t, "a new request")
	g.wantFailed("request", 2)

	if got := g.get("/private"); got.StatusCode != http.StatusUnauthorized {
		t.Errorf("a request without its credential got %d, want 401", got.StatusCode)
	}
}

func TestPressure_SubscriptionsLeaveCapacityForOtherRequests(t *testing.T) {
	t.Parallel()
	const (
		size             = 64
		addressShare     = size * 3 / 4
		mayForward       = addressShare * 15 / 16
		maxSubscriptions = mayForward / 4 * 3
	)

	g := startGatewayOn(t, clientconn.Limit(listen(t).Listener, size), startUpstream(t, serveEvents))
	for range maxSubscriptions + 1 { // finished requests must not count against the limit
		g.get("/events", "Accept: text/event-stream", "Authorization: Bearer wrong", "Connection: close").want(t, "a wrong credential", "401")
		g.get("/", "Accept: text/event-stream", "Connection: close").want(t, "a subscription that ends", "")
	}

	for i := range maxSubscriptions {
		g.openEvents("GET", []string{"Accept: text/event-stream", "Accept: */*"}[i%2])
	}
	g.wantShortage("all subscriptions fit", "")

	g.get("/events").want(t, "one too many, unannounced", "502")
	g.wantShortage("one subscription too many", "if that address is your load balancer")
	g.get("/events", "Accept: text/event-stream").wantUnsent(t, "one too many")
	g.do(webSocketRequest).wantUnsent(t, "a WebSocket")

	g.openEvents("POST", "Accept: text/event-stream")
	g.openEvents("POST", "Accept: */*")
	g.get("/").want(t, "an ordinary request", "")
}

func TestPressure_HungUpstreamLeavesCapacityForOtherUpstreams(t *testing.T) {
	t.Parallel()
	g := startHungGateway(t, func(s *configs.Settings) { s.UpstreamMaxConns = 1 })
	g.setPolicy("routes: {/: {auth: optional}, /other: {upstream: %q}}", startUpstream(t, func(http.ResponseWriter, *http.Request) {}))

	g.fillTo(maxWithQueuing, requestText("GET /"))
	g.fillTo(beforeLastEighth, webSocketRequest)
	g.do(webSocketRequest).wantUnsent(t, "a request for the hung upstream in the last eighth")
	g.get("/other").want(t, "a request for the other upstream", "")
}

func TestPressure_UpstreamGetsMoreThanItsMinimumWhileAnotherHangs(t *testing.T) {
	t.Parallel()
	g := startHungGateway(t)
	g.setPolicy("routes: {/: {upstream: %q}, /hung: {upstream: 'http://%s'}}", startUpstream(t, serveEvents), g.proxy.Instances()[0].Host)

	const streams = 3 // more than the upstream's minimum of one
	for range streams {
		g.openEvents("POST", "Accept: text/event-stream")
	}

	g.fillTo(beforeLastEighth-streams, requestText("GET /hung"))
	g.get("/").want(t, "a request for the working upstream in the last eighth", "")
}

func TestPressure_ClientBehindAProxyLeavesSubscriptionsForOthers(t *testing.T) {
	t.Parallel()
	const (
		maxSubscriptions = maxForwarded / 4 * 3
		clientShare      = maxSubscriptions - maxSubscriptions/4
	)

	listener := clientconn.Limit(listen(t).Listener, listenerSize)
	listener.Trusted = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}
	g := startGatewayOn(t, listener, startUpstream(t, serveEvents), func(s *configs.Settings) { s.TrustedProxies = listener.Trusted })

	const greedy = "X-Forwarded-For: 192.0.2.1"
	for i := range clientShare {
		g.openEvents("GET", greedy+"\r\nAccept: "+[]string{"text/event-stream", "*/*"}[i%2])
	}
	g.get("/", greedy, "Accept: text/event-stream").wantUnsent(t, "a subscription beyond the client's share")
	g.get("/events", greedy).want(t, "an unannounced one", "502")

	g.get("/", greedy).want(t, "the client's ordinary request", "")
	g.openEvents("GET", "X-Forwarded-For: 192.0.2.2\r\nAccept: text/event-stream")
}
