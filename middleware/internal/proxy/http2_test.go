package proxy_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// TestOverHTTP2 reruns some forwarding tests with an HTTP/2 connection between the client and the gateway.
func TestOverHTTP2(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"methods":              TestRequest_EveryMethodIsForwarded,
		"request trailers":     TestRequest_TrailersAreDropped,
		"lock paths":           TestRequest_CannotReachLocksOrLeaveTheBasePath,
		"trusted headers":      TestHeaders_FiltersThoseThatFrameworksTrust,
		"original request":     TestHeaders_XForwardedValuesComeOnlyFromTrustedProxies,
		"CORS":                 TestCORS_GatewayAppliesRoutePolicy,
		"fence":                TestFence,
		"forged loop marks":    TestLoop_ForgedMarksCauseNo5xxOrFreeCall,
		"reflected headers":    TestLoop_ReflectedHeadersCauseNo5xxOrFreeCall,
		"response trailers":    TestResponse_ForwardsTrailers,
		"upstream errors":      TestResponse_UpstreamErrorsBecome502,
		"immediate delivery":   TestStreaming_EachPartArrivesImmediately,
		"both directions":      TestStreaming_RequestAndResponseOverlap,
		"chunks over max_body": TestMaxBody_EndsAChunkedBodyAtTheLimit,
		"buffered bodies":      TestBufferBody_ForwardsTheSameBytesWithALength,
		"event stream slots":   TestEventStream_UsesSeparateSlots,
		"event stream end":     TestEventStream_EndsOnRevocationAndShutdown,
	} {
		t.Run(name, test)
	}
}

// offerHTTP2 enables HTTP/2 if the test's name contains "HTTP2". Subtests of TestOverHTTP2 also get the address of an
// HTTP/1-to-HTTP/2 bridge in place of the gateway's.
func (g *gateway) offerHTTP2(listener net.Listener) {
	limited, isLimited := listener.(*clientconn.Listener)
	if !isLimited || !strings.Contains(g.t.Name(), "HTTP2") {
		return
	}

	limited.EnableHTTP2(g.app.Server())
	if strings.HasPrefix(g.t.Name(), "TestOverHTTP2/") {
		g.addr = h2test.Bridge(g.t, g.addr)
	}
}

// closeHTTP2 closes any HTTP/2 connections, which would otherwise hold up the server's shutdown.
func (g *gateway) closeHTTP2(listener net.Listener) {
	if limited, isLimited := listener.(*clientconn.Listener); isLimited && strings.Contains(g.t.Name(), "HTTP2") {
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		defer cancel()
		if err := limited.Shutdown(ctx); err != nil {
			g.t.Errorf("closing the HTTP/2 connections: %v", err)
		}
	}
}

func (g *gateway) connectHTTP2() *h2test.Client { return h2test.New(g.t, g.connect().Conn) }

func echo(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the client checks that the echo is complete
	_, _ = w.Write(body)
}

func TestHTTP2_OnlyAnAdmittedUploadGetsContinue(t *testing.T) {
	t.Parallel()
	c := startGateway(t, startUpstream(t, echo)).connectHTTP2()
	for _, length := range []int{3, request.SmallBody + 1, -1} {
		refused := c.Await(c.Post("/", length, "expect", "100-continue", "authorization", "Bearer wrong"))
		if refused.Status != http.StatusUnauthorized || !refused.IsComplete || len(refused.Interim) > 0 {
			t.Errorf("a refused upload of length %d got %+v, want only 401", length, refused)
		}

		id := c.Post("/", length, "expect", "100-continue")
		c.AwaitPart(id, func(r h2test.Response) bool { return len(r.Interim) > 0 })
		body := strings.Repeat("a", max(length, 1))
		c.Send(id, body, true)
		if got := c.Await(id); got.Body != body || !slices.Equal(got.Interim, []int{http.StatusContinue}) {
			t.Errorf("an admitted upload of length %d got %.200v, want one 100 and its body", length, got)
		}
	}

	if c.Sync() {
		t.Error("the gateway is shutting down the connection after a refusal, want it kept open")
	}
}

func TestHTTP2_EarlyResponseEndsAnUpload(t *testing.T) {
	t.Parallel()
	c := startGateway(t, startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex()
		w.Header().Set("Content-Length", "100000")
		w.WriteHeader(http.StatusRequestEntityTooLarge)
		_, _ = w.Write(make([]byte, 100_000))
		flush(w)
	})).streamingBodies().connectHTTP2()

	for _, length := range []int{1 << 20, -1} {
		id := c.Post("/", length)
		c.Send(id, "a", false)
		if got := c.Await(id); got.Status != http.StatusRequestEntityTooLarge || len(got.Body) != 100_000 || !got.IsComplete {
			t.Errorf("an upload of length %d got the status %d and %d bytes (complete: %t), want the whole 413", length, got.Status, len(got.Body), got.IsComplete)
		}
	}
}

func TestHTTP2_ShortUploadNeverLooksComplete(t *testing.T) {
	t.Parallel()
	c := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil {
			t.Error("the upstream received a complete body")
		}
	})).connectHTTP2()

	for _, length := range []int{100, 100_000} {
		id := c.Post("/", length)
		c.Send(id, "abc", true)
		if got := c.Await(id); got.Status != http.StatusBadRequest {
			t.Errorf("3 of %d bytes got %+v, want 400", length, got)
		}
	}
}

func TestHTTP2_ResetCancelsOnlyItsOwnRequest(t *testing.T) {
	t.Parallel()
	arrived, cancelled, mayRespond := make(chan bool), make(chan string), make(chan struct{})
	c := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		arrived <- true
		select {
		case <-r.Context().Done():
			cancelled <- r.URL.Path
		case <-mayRespond:
		}
	})).connectHTTP2()

	stays, leaves := c.Get("/stays"), c.Get("/leaves")
	receive(t, arrived, "the first request")
	receive(t, arrived, "the second request")
	c.Reset(leaves)
	if path := receive(t, cancelled, "the cancellation"); path != "/leaves" {
		t.Errorf("%s was cancelled, want /leaves", path)
	}

	close(mayRespond)
	if got := c.Await(stays); got.Status != http.StatusOK {
		t.Errorf("the other request got %+v, want 200", got)
	}
}

func TestHTTP2_RefusalFreesBodyMemoryBeforeResponseIsRead(t *testing.T) {
	t.Parallel()
	g := startGatewayOn(t, clientconn.Limit(listen(t).Listener, 64), startUpstream(t, echo))
	unauthenticated := h2test.New(t, g.connect().Conn, h2test.NoWindow)
	for range 10 { // there is only enough memory for three bodies
		id := unauthenticated.Post("/", -1, "authorization", "Bearer wrong")
		if got := unauthenticated.AwaitPart(id, func(r h2test.Response) bool { return r.Status != 0 }); got.Status != http.StatusUnauthorized {
			t.Fatalf("upload with a wrong key: got %+v, want 401", got)
		}
	}
}

func TestHTTP2_TruncatedResponseResetsItsStream(t *testing.T) {
	t.Parallel()
	for _, rest := range []string{"Content-Length: 10\r\n\r\nabc", "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n"} {
		c := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
			readHead(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\n"+rest)
		})).connectHTTP2()

		if got := c.Await(c.Get("/")); !got.IsReset || got.Body != "abc" || !slices.Equal(got.Interim, []int{http.StatusEarlyHints}) {
			t.Errorf("for %q, the client got %+v, want the early hints, the partial body and a reset", rest, got)
		}
	}
}

func TestHTTP2_RunningUploadsNeedNoReservedMemory(t *testing.T) {
	t.Parallel()
	arrived := make(chan bool)
	c := startGatewayOn(t, clientconn.Limit(listen(t).Listener, 64), startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = r.Body.Read(make([]byte, 1))
		arrived <- true
		echo(w, r)
	})).streamingBodies().connectHTTP2()

	// There is enough memory for three uploads from one client, and four more may run without reserving any.
	var running []uint32
	for range 3 + 4 {
		id := c.Post("/", -1)
		c.Send(id, "a", false)
		receive(t, arrived, "an upload")
		running = append(running, id)
	}

	refused := c.Post("/", -1)
	c.Send(refused, "a", true)
	if got := c.Await(refused); got.Status != http.StatusServiceUnavailable {
		t.Errorf("an upload beyond both limits got %+v, want 503", got)
	}

	for _, id := range running {
		c.Send(id, "b", true)
		if got := c.Await(id); got.Body != "b" {
			t.Errorf("a running upload got %+v, want the rest of its body", got)
		}
	}
}
