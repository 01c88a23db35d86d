package proxy_test

import (
	"bufio"
	"context"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

// startChargingGateway starts a gateway that audits every request and charges 5 credits for it.
func startChargingGateway(t *testing.T, upstream string) (g *gateway, key string) {
	g = startGateway(t, upstream, func(s *configs.Settings) { s.AuditForwarded = configs.AuditAll })
	g.setPolicy("routes: {/: {cost: 5, cost_header: X-Cost}}")

	meter := usage.Start(usage.Config{Storage: usage.InMemory(), Allowed: func(uuid.UUID) usage.Allowance { return usage.Allowance{} }})
	t.Cleanup(func() { meter.Close(context.Background()) })
	g.proxy.KeepTotals(meter)
	return g, "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, KeyID: "k"})
}

// creditsFor returns the credits in the audit event for a response.
func (g *gateway) creditsFor(r response) (credits int64) {
	g.t.Helper()
	testkit.Eventually(g.t, "the request has an audit event", func() bool {
		for _, line := range g.audit.Recent() {
			if e, err := audit.ParseEntry(line); err == nil && e.RequestID == r.Header.Get(protocol.HeaderRequestID) {
				credits = e.Credits
				return true
			}
		}
		return false
	})
	return credits
}

func TestLoop_EndsWith502(t *testing.T) {
	t.Parallel()
	first, second := listen(t), listen(t)
	g := startGatewayOn(t, first, "http://"+second.Addr().String())
	startGatewayOn(t, second, "http://"+first.Addr().String()) // without a signing secret, it has its own mark

	for _, test := range []struct{ name, request string }{
		{name: "GET", request: requestText("GET /")},
		{name: "HEAD", request: requestText("HEAD /")},
		{name: "upload", request: requestText("POST /", "Transfer-Encoding: chunked") + "2\r\nab\r\n0\r\n\r\n"},
		{name: "WebSocket", request: webSocketRequest},
		{name: "marks in a trailer", request: requestText("POST /", "Transfer-Encoding: chunked") + "0\r\nX-Volcano-Via: a\r\n\r\n"},
		{name: "marks declared hop-by-hop", request: requestText("GET /", "Connection: X-Volcano-Via, X-Volcano-Loop")},
	} {
		response := g.do(test.request)
		namesLoop := test.name == "HEAD" || strings.Contains(response.errorResponse().Text, "forwarding loop")
		if response.StatusCode != http.StatusBadGateway || !namesLoop {
			t.Errorf("%s: got status %d and body %s, want a 502 that names the loop", test.name, response.StatusCode, response.body)
		}
	}
}

func TestLoop_RefusalRevealsNoMark(t *testing.T) {
	t.Parallel()
	listener := listen(t)
	g := startGatewayOn(t, listener, "http://"+listener.Addr().String())

	response := g.get("/", "X-Volcano-Via: mark-nonce")
	if got := response.Header.Values("X-Volcano-Loop"); response.StatusCode != http.StatusBadRequest || !slices.Equal(got, []string{"nonce"}) {
		t.Errorf("loop with X-Volcano-Via: mark-nonce: got status %d and X-Volcano-Loop %q, want 400 and only the client's nonce", response.StatusCode, got)
	}
}

func TestLoop_LetsAnAPICallBackNineTimes(t *testing.T) {
	t.Parallel()
	listener := listen(t)
	var calls atomic.Int64
	api := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		left, _ := strconv.Atoi(r.URL.Path[1:])
		if left == 0 {
			return
		}

		callback := &http.Request{Header: http.Header{}, URL: &url.URL{Scheme: "http", Host: listener.Addr().String(), Path: "/" + strconv.Itoa(left-1)}}
		for name, values := range r.Header {
			callback.Header.Set(name, strings.Join(values, ", ")) // as Node does
		}
		response, err := http.DefaultTransport.RoundTrip(callback)
		if err != nil {
			t.Error(err)
			return
		}
		defer response.Body.Close() //nolint:errcheck // only read

		maps.Copy(w.Header(), response.Header)
		w.WriteHeader(response.StatusCode)
		_, _ = io.Copy(w, response.Body)
	})

	g := startGatewayOn(t, listener, api)
	for _, test := range []struct {
		target string
		want   int
	}{
		{target: "/9", want: http.StatusOK},
		{target: "/10", want: http.StatusBadGateway},
	} {
		calls.Store(0)
		if response := g.get(test.target); response.StatusCode != test.want || calls.Load() != 10 {
			t.Errorf("GET %s: got status %d after %d calls, want %d after 10", test.target, response.StatusCode, calls.Load(), test.want)
		}
	}
}

// A 5xx would raise the route's alarm and the Prometheus alerts.
func TestLoop_ForgedMarksCauseNo5xxOrFreeCall(t *testing.T) {
	t.Parallel()
	api, heads := startRecorder(t)
	inner := startGateway(t, api)
	outer, key := startChargingGateway(t, "http://"+inner.addr)

	outer.get("/", "CDN-Loop: cloudflare")
	_, headers := parseHead(receive(t, heads, "the request"))
	marks := headers["x-volcano-via"]
	if len(marks) != 2 || !slices.Equal(headers["cdn-loop"], []string{"cloudflare"}) || headers["via"] != nil {
		t.Fatalf("the API got the headers %q, want a mark from each gateway, CDN-Loop unchanged and no Via", headers)
	}
	outerMarks, innerMarks := strings.Repeat(marks[0]+",", 10), strings.Repeat(marks[1]+",", 10)

	for _, test := range []struct {
		name      string
		headers   []string
		trailer   string
		isRefused bool
	}{
		{name: "outer marks", headers: []string{"X-Volcano-Via: " + outerMarks}, isRefused: true},
		{name: "inner marks", headers: []string{"X-Volcano-Via: " + innerMarks}, isRefused: true},
		{name: "lowercase", headers: []string{"x-volcano-via: " + innerMarks}, isRefused: true},
		{name: "after an empty line", headers: []string{"X-Volcano-Via:", "X-Volcano-Via: " + innerMarks}, isRefused: true},
		{name: "guessed marks", headers: []string{"X-Volcano-Via: " + strings.Repeat("guessed,", 10)}},
		{name: "underscores", headers: []string{"X_Volcano_Via: " + innerMarks}},
		{name: "hop-by-hop", headers: []string{"Connection: X-Volcano-Via", "X-Volcano-Via: " + innerMarks}},
		{name: "trailer", trailer: "X-Volcano-Via: " + innerMarks + "\r\n"},
	} {
		request := requestText("GET /", append(test.headers, key)...)
		if test.trailer != "" {
			request = requestText("POST /", key, "Transfer-Encoding: chunked", "Trailer: X-Volcano-Via") + "0\r\n" + test.trailer + "\r\n"
		}
		wantStatus, wantCredits := http.StatusOK, int64(5)
		if test.isRefused {
			wantStatus, wantCredits = http.StatusBadRequest, 0
		}

		response := outer.do(request)
		if credits := outer.creditsFor(response); response.StatusCode != wantStatus || credits != wantCredits {
			t.Errorf("%s: got status %d for %d credits, want %d for %d", test.name, response.StatusCode, credits, wantStatus, wantCredits)
		}
		if !test.isRefused {
			receive(t, heads, test.name)
		} else if len(heads) > 0 {
			t.Errorf("%s: the API got %q, want no request", test.name, <-heads)
		}
	}
}

// A proxy between two gateways may turn X_Volcano_Via into X-Volcano-Via, as CGI-style servers do.
func TestLoop_RespelledMarksCauseNo5xx(t *testing.T) {
	t.Parallel()
	api, heads := startRecorder(t)
	inner := startGateway(t, api)
	outer := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		head := strings.ReplaceAll(readHead(bufio.NewReader(conn)), "X_Volcano_Via", "X-Volcano-Via")
		c := inner.connect()
		c.write(head)
		_, _ = io.Copy(conn, c) // a failure would show up at the client
	}))

	inner.get("/")
	_, headers := parseHead(receive(t, heads, "the request"))
	response := outer.get("/", "X_Volcano_Via: "+strings.Repeat(headers["x-volcano-via"][0]+",", 10))
	if response.StatusCode != http.StatusBadRequest {
		t.Errorf("ten marks in X_Volcano_Via: got status %d and body %s, want 400", response.StatusCode, response.body)
	}
}

func TestLoop_ReflectedHeadersCauseNo5xxOrFreeCall(t *testing.T) {
	t.Parallel()
	g, key := startChargingGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		for name, values := range r.Header {
			w.Header()[strings.ReplaceAll(name, "_", "-")] = values
		}
		maps.Copy(w.Header(), r.URL.Query())
		w.Header().Set("X-Cost", "5")
		w.WriteHeader(http.StatusBadRequest)
	}))

	via := g.get("/").Header.Get("X-Volcano-Via")
	mark, nonce, _ := strings.Cut(via, "-")
	for _, value := range []string{"true", "", "0", via, mark, nonce} {
		for _, request := range []string{
			requestText("GET /", key, "X-Volcano-Loop: "+value),
			requestText("GET /", key, "x_volcano_loop: "+value),
			requestText("GET /?X-Volcano-Loop="+value, key),
			requestText("GET /?X-Volcano-Loop="+value, key, "X-Volcano-Via: "+via),
		} {
			response := g.do(request)
			if credits := g.creditsFor(response); response.StatusCode != http.StatusBadRequest || response.body != "" || credits != 5 {
				t.Errorf("%q: got status %d and body %q for %d credits, want the API's empty 400 for its price of 5",
					strings.Replace(request, key, "KEY", 1), response.StatusCode, response.body, credits)
			}
		}
	}
}
