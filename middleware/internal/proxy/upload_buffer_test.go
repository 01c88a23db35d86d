package proxy_test

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/proxy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

const (
	bufferedRoutes = `routes:
  /: {auth: optional}
  /report: {lock: report}
  /small: {auth: optional, max_body: 15KB}
  /large: {auth: optional, max_body: 2MiB}
  /always: {auth: optional, buffer_body: true}
  /hurried: {auth: optional, timeout: 1s}
  /videos: {auth: optional, buffer_body: false}`

	chunkedFraming = "Transfer-Encoding: chunked"
	page           = spool.PageSize
	mib            = 1 << 20
	hugeBody       = 33 * mib // more than the socket buffers hold
)

var halfBody = strings.Repeat("x", halfUpload)

func lengthOf(size int) string { return fmt.Sprint("Content-Length: ", size) }

// bufferingGateway serves bufferedRoutes. When the test ends, it checks that the spool is empty.
type bufferingGateway struct {
	*gateway
	connections atomic.Int64 // connections that the API has accepted
}

func startBufferingGateway(t *testing.T, api http.HandlerFunc, options ...func(*configs.Settings)) *bufferingGateway {
	g := &bufferingGateway{}
	upstream := httptest.NewUnstartedServer(api)
	upstream.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		g.connections.Add(1)
		return ctx
	}
	upstream.Start()
	t.Cleanup(upstream.Close)

	g.gateway = startGateway(t, upstream.URL, append(options, withAudit)...)
	g.setPolicy(bufferedRoutes)
	t.Cleanup(func() { g.awaitSpool(spool.Usage{}) })
	return g
}

func (g *gateway) awaitSpool(want spool.Usage) {
	g.t.Helper()
	if got := testkit.Await(want, g.proxy.Spool().Usage); got != want {
		g.t.Fatalf("buffered bodies use %+v, want %+v", got, want)
	}
}

// awaitBodies waits until the gateway is waiting for this many bodies.
func (g *gateway) awaitBodies(want int) {
	g.t.Helper()
	if got := testkit.Await(want, g.proxy.AwaitedBodies); got != want {
		g.t.Fatalf("the gateway is waiting for %d bodies, want %d", got, want)
	}
}

// sendHalf starts a chunked request and waits until the gateway is buffering it.
func (g *gateway) sendHalf(line string, headers ...string) *client {
	g.t.Helper()
	c := g.connect()
	c.write(requestText(line, append(headers, chunkedFraming)...) + chunk(halfBody))
	g.awaitBodies(1)
	return c
}

func (g *bufferingGateway) wantNoConnection() {
	g.t.Helper()
	if got := g.connections.Load(); got != 0 {
		g.t.Errorf("the API got %d connections, want none", got)
	}
}

func TestBufferBody_ForwardsTheSameBytesWithALength(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Framing", fmt.Sprint(r.Header["Content-Length"], r.TransferEncoding, r.Header["Expect"]))
		echo(w, r)
	})
	g.proxy.SetLastPartTimeout(testTimeout)
	c := g.connect()

	var text strings.Builder
	for text.Len() < 2*mib {
		text.WriteString(rand.Text())
	}

	for _, size := range []int{0, 1, request.SmallBody, request.SmallBody + 1, page - 1, page, page + 1, 2 * page, mib, 2 * mib} {
		body := text.String()[:size]
		var chunks strings.Builder
		for rest := body; rest != ""; rest = rest[min(len(rest), 5000):] {
			chunks.WriteString(chunk(rest[:min(len(rest), 5000)]))
		}

		for name, request := range map[string]string{
			"with a length":      requestText("PUT /", lengthOf(size)) + body,
			"chunked":            requestText("PUT /", chunkedFraming) + chunks.String() + lastChunk,
			"after 100 Continue": requestText("PUT /", chunkedFraming, "Expect: 100-continue") + chunks.String() + lastChunk,
		} {
			r := c.do(request)
			if got, want := r.Header.Get("Framing"), fmt.Sprintf("[%d] [] []", size); got != want || r.body != body {
				t.Fatalf("%d bytes %s: got %d with the framing %q and %d bytes, want %q and the same bytes", size, name, r.StatusCode, got, len(r.body), want)
			}
		}
	}
}

func TestBufferBody_InterruptedUploadNeverReachesTheAPI(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		interrupt func(*bufferingGateway, *client)
		status    int
	}{
		"disconnect":    {interrupt: func(_ *bufferingGateway, c *client) { _ = c.Close() }, status: 400},
		"invalid chunk": {interrupt: func(_ *bufferingGateway, c *client) { c.write("zz\r\n") }, status: 400},
		"over max_body": {interrupt: func(_ *bufferingGateway, c *client) { c.write(chunk(halfBody)) }, status: 413},
		"shutdown":      {interrupt: func(g *bufferingGateway, _ *client) { g.proxy.Cancel() }, status: 502},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBufferingGateway(t, echo)
			c.interrupt(g, g.sendHalf("PUT /small"))

			testkit.Eventually(t, "the request has an event", func() bool { return len(g.audit.Recent()) > 0 })
			if e := g.lastEvent(); e.Status != c.status || e.Upstream != "" {
				t.Errorf("got the event %s, want status %d and no upstream", e.Line, c.status)
			}
			g.wantNoConnection()
		})
	}
}

func TestBufferBody_StalledClientTimesOutAndCostsNothing(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t)
	g.proxy.SetBodyIdleTimeout(shortTimeout)
	g.setPolicy("routes: {/: {auth: required, cost: 100}}")

	g.do(requestText("PUT /", g.key, lengthOf(2*halfUpload))+halfBody).want(t, "half a body", "408")
	if e := g.lastEvent(); e.Credits != 0 || e.Upstream != "" {
		t.Errorf("got the event %s, want no credits and no upstream", e.Line)
	}
	g.awaitSpool(spool.Usage{})
}

func TestBufferBody_RefusesBeforeReadingTheBody(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	for want, request := range map[string]string{
		"401":                           requestText("PUT /report", lengthOf(halfUpload)),
		"lock_required":                 requestText("PUT /report", lengthOf(halfUpload), bearerOf(t, auth.ServiceRole)),
		"15KB, the limit for this path": requestText("PUT /small", lengthOf(hugeBody)),
		"TMPDIR":                        requestText("PUT /", lengthOf(1<<60)),
	} {
		if r := g.do(request + "x"); !strings.Contains(r.Status+r.body, want) {
			t.Errorf("%q got %d %s, want %q", request, r.StatusCode, r.body, want)
		}
	}
}

func TestBufferBody_EndsAChunkedBodyAtMaxBody(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	c := g.connect()
	c.write(requestText("PUT /large", chunkedFraming) + chunk(strings.Repeat("x", 2*mib)))
	g.awaitSpool(spool.Usage{Memory: mib, Disk: mib, Files: 1})

	c.write(chunk("x"))
	c.read(http.MethodPut).want(t, "one byte too many", "413")
	g.wantNoConnection()
}

func TestBufferBody_ResumableUploadsAndStreamingRoutesAreStreamed(t *testing.T) {
	t.Parallel()
	const offset = "Upload-Offset: 0"
	g := startBufferingGateway(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, map[bool]string{true: "streamed", false: "buffered"}[r.ContentLength < 0])
	})

	for name, c := range map[string]struct{ head, want string }{
		"buffer_body: false":            {head: requestText("PUT /videos", chunkedFraming), want: "streamed"},
		"resumable":                     {head: requestText("PATCH /", offset, chunkedFraming), want: "streamed"},
		"resumable with an override":    {head: requestText("POST /", "X-HTTP-Method-Override: PATCH", offset, chunkedFraming), want: "streamed"},
		"resumable, buffer_body: true":  {head: requestText("PATCH /always/1", offset, chunkedFraming), want: "buffered"},
		"PATCH without an offset":       {head: requestText("PATCH /", chunkedFraming), want: "buffered"},
		"another method with an offset": {head: requestText("POST /", offset, chunkedFraming), want: "buffered"},
	} {
		g.do(c.head+chunk(halfBody)+lastChunk).want(t, name, c.want)
	}
}

func TestBufferBody_SlowUploadHoldsNoSlotAndOutlastsTimeout(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo, withCapacityOfOne)
	slow := g.sendHalf("PUT /hurried")
	g.do(requestText("PUT /", lengthOf(halfUpload))+halfBody).want(t, "another upload", halfBody)

	time.Sleep(shortTimeout + shortTimeout/2)
	slow.write(lastChunk)
	slow.read(http.MethodPut).want(t, "an upload that outlasted the timeout", halfBody)
}

func TestBufferBody_ChecksTheLeaseAfterTheBody(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		path  string
		later func() (store.Decision, error)
		want  string
	}{
		"renewed":              {path: "/report", later: lease(12, time.Minute), want: halfBody},
		"taken over":           {path: "/report", later: lease(13, time.Minute), want: "412"},
		"store down":           {path: "/report", later: down, want: "503"},
		"route without a lock": {path: "/other", later: free, want: "412"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBufferingGateway(t, echo)
			var isLater atomic.Bool
			g.store.decide = func() (store.Decision, error) {
				if isLater.Load() {
					return c.later()
				}
				return lease(12, time.Minute)()
			}

			client := g.sendHalf("PUT "+c.path, bearerOf(t, auth.ServiceRole), "X-Volcano-Fence: report=12")
			isLater.Store(true)
			client.write(lastChunk)

			client.read(http.MethodPut).want(t, "the upload", c.want)
			if c.want != halfBody {
				g.wantNoConnection()
			}
		})
	}
}

func TestBufferBody_SendsEverythingOnceForwardingHasBegun(t *testing.T) {
	t.Parallel()
	const size = hugeBody
	begun, resume, received := make(chan struct{}), make(chan struct{}), make(chan int64, 1)
	g := startBufferingGateway(t, func(_ http.ResponseWriter, r *http.Request) {
		close(begun)
		<-resume
		n, _ := io.Copy(io.Discard, r.Body)
		received <- n
	})

	var isReleased atomic.Bool
	g.store.decide = func() (store.Decision, error) {
		if isReleased.Load() {
			return free()
		}
		return lease(12, time.Minute)()
	}

	c := g.connect()
	c.write(requestText("PUT /report", bearerOf(t, auth.ServiceRole), "X-Volcano-Fence: report=12", lengthOf(size)) + strings.Repeat("x", size))
	receive(t, begun, "the request")

	isReleased.Store(true)
	_ = c.Close()
	time.Sleep(3 * proxy.LongWait) // long enough for the supervisor to notice
	close(resume)

	if got := receive(t, received, "the end of the body"); got != size {
		t.Errorf("after the client released the lock and disconnected, the API got %d bytes, want all %d", got, size)
	}
}

// The gateway has written the whole body, but most of it is still in the send buffer. If the gateway closed the socket,
// the API's next write would cause a reset and discard the rest.
func TestBufferBody_DisconnectWaitsForUnacknowledgedData(t *testing.T) {
	t.Parallel()
	const size = 1 << 20
	begun, resume, received := make(chan struct{}), make(chan struct{}), make(chan int64, 1)
	g := startBufferingGateway(t, func(w http.ResponseWriter, r *http.Request) {
		close(begun)
		<-resume
		w.WriteHeader(http.StatusProcessing)
		n, _ := io.Copy(io.Discard, r.Body)
		received <- n
	})

	c := g.connect()
	c.write(requestText("PUT /", lengthOf(size)) + strings.Repeat("x", size))
	receive(t, begun, "the request")
	_ = c.Close()
	time.Sleep(3 * proxy.LongWait) // long enough for the supervisor to notice
	close(resume)

	if got := receive(t, received, "the end of the body"); got != size {
		t.Errorf("after the client disconnected, the API got %d bytes, want all %d", got, size)
	}
}

func TestBufferBody_DisconnectWhileTheAPIReadsIsAuditedAndBilled(t *testing.T) {
	t.Parallel()
	const left = "forward 499 client_left: "
	for name, c := range map[string]struct{ protocol, route, want string }{
		"free route":       {protocol: "HTTP/1.1", route: "auth: required", want: left + "0"},
		"HTTP/1.0":         {protocol: "HTTP/1.0", route: "auth: required", want: left + "0"},
		"fixed cost":       {protocol: "HTTP/1.1", route: "cost: 5", want: left + "5"},
		"cost in the body": {protocol: "HTTP/1.1", route: "cost: 5, cost_field: tokens", want: left + "0, stream 499 by client: 7"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startPricedGateway(t)
			g.setPolicy("routes: {/: {%s}}", c.route)

			upload := &call{g: g, id: uuid.NewString(), customer: g.connect()}
			request, _ := uploadOf("PUT /", hugeBody, g.key, "X-Volcano-Request-Id: "+upload.id)
			upload.customer.write(strings.Replace(request, "HTTP/1.1", c.protocol, 1))
			api := receive(t, g.accepted, "the request")
			_ = upload.customer.Close()
			time.Sleep(3 * proxy.LongWait) // long enough for the supervisor to notice

			received, err := http.ReadRequest(bufio.NewReader(api))
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.Copy(io.Discard, received.Body)
			fmt.Fprint(api, chunkedHead)
			testkit.Eventually(t, "the request has an event", func() bool { return len(g.audit.Recent()) > 0 })
			fmt.Fprint(api, chunk(`{"tokens":7}`)+lastChunk)

			upload.wantEvents(name, c.want)
		})
	}
}

func TestBufferBody_DisconnectCancelsARequestThatWasSent(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"small", halfBody} {
		read, cancelled := make(chan struct{}), make(chan struct{})
		g := startBufferingGateway(t, func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			close(read)
			<-r.Context().Done()
			close(cancelled)
		}, func(s *configs.Settings) { s.UpstreamTimeout = 2 * testTimeout })

		c := g.connect()
		c.write(requestText("PUT /", chunkedFraming) + chunk(body) + lastChunk)
		receive(t, read, "the body")
		g.awaitSpool(spool.Usage{}) // a slow response doesn't keep the body

		_ = c.Close()
		receive(t, cancelled, "the cancellation")
	}
}

func TestBufferBody_IsCheckedAgainstTheCurrentPolicy(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"})

	for name, c := range map[string]struct{ policy, want string }{
		"revoked key":    {policy: fmt.Sprintf("projects: {%s: {revoked_keys: [k]}}", project), want: "401"},
		"denied route":   {policy: "routes: {/: {auth: deny}}", want: "403"},
		"lower max_body": {policy: "routes: {/: {max_body: 1KiB}}", want: "413"},
		"new lock":       {policy: "routes: {/: {lock: report}}", want: "428"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startBufferingGateway(t, echo)
			client := g.sendHalf("PUT /", key)
			g.setPolicy("%s", c.policy)
			client.write(lastChunk)

			client.read(http.MethodPut).want(t, "the upload", c.want)
			g.wantNoConnection()
		})
	}
}

// The server reads a small body itself, but after 100 Continue the request has already been admitted.
func TestBufferBody_SmallBodyAfter100ContinueIsCheckedAgain(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"})
	g := startBufferingGateway(t, echo)

	c := g.connect()
	c.write(requestText("PUT /", key, lengthOf(len("small")), "Expect: 100-continue"))
	readHead(c.r)
	g.setPolicy("projects: {%s: {revoked_keys: [k]}}", project)

	c.do("small").want(t, "a body that arrived after the revocation", "401")
	g.wantNoConnection()
}

func TestBufferBody_ReachesTheSecondInstanceIntact(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"small", strings.Repeat(rand.Text(), 10_000)} {
		down, up := "http://"+redistest.FreeAddr(t), startUpstream(t, echo)
		g := startGateway(t, up)
		g.setPolicy("routes: {/: {auth: off, upstream: [%q, %q]}}", down, up)

		for range 2 { // whichever instance is tried first, one of these requests starts with the one that is down
			if r := g.do(requestText("PUT /", chunkedFraming) + chunk(body) + lastChunk); r.body != body {
				t.Errorf("sending %d bytes: got status %d and %d bytes back, want the same bytes", len(body), r.StatusCode, len(r.body))
			}
		}
		g.awaitSpool(spool.Usage{})
	}
}

func TestBufferBody_TrailersDoNotCountAsHeaders(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	g.setPolicy("routes: {/: {auth: off, cors: {origins: [https://a.example]}}}")

	r := g.do(requestText("PUT /", chunkedFraming) + chunk("body") + "0\r\nOrigin: https://a.example\r\n\r\n")
	if got := r.Header.Get("Access-Control-Allow-Origin"); got != "" || r.body != "body" {
		t.Errorf("with Origin in a trailer: got %q and the allowed origin %q, want the body and no origin", r.body, got)
	}
}

func TestBufferBody_FreesTheSpoolIfAPIDoesNotReadTheBody(t *testing.T) {
	t.Parallel()
	const size = hugeBody
	g := startBufferingGateway(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hurried" {
			<-t.Context().Done()
		}
		w.WriteHeader(http.StatusUnauthorized)
	})

	for path, want := range map[string]string{"/": "401", "/hurried": "504"} {
		g.do(requestText("PUT "+path, lengthOf(size))+strings.Repeat("x", size)).want(t, path, want)
		g.awaitSpool(spool.Usage{})
	}
}

func TestBufferBody_SlowUploadsLeaveAQuarterOfConnectionsFree(t *testing.T) {
	t.Parallel()
	g := startHungGateway(t)
	g.setPolicy(bufferedRoutes)

	slow := requestText("PUT /", lengthOf(halfUpload)) + "x"
	for range maxWithQueuing {
		g.connect().write(slow)
	}
	g.awaitBodies(maxWithQueuing)

	g.do(slow).wantUnsent(t, "an upload beyond three quarters")
	g.fillTo(1, requestText("GET /"))

	g.store.decide = lease(12, time.Minute)
	g.connect().write(requestText("PUT /report", bearerOf(t, auth.ServiceRole), "X-Volcano-Fence: report=12", lengthOf(halfUpload)) + "x")
	g.awaitBodies(maxWithQueuing + 1) // a lock holder's upload is still accepted
}
