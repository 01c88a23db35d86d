package proxy_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/policy/costrule"
	"github.com/project-locks/gateway/lockcore/store"
)

const halfUpload = 10_000 // bytes

var streamingLockedRoutes = strings.Replace(lockedRoutes, "/: {auth: optional}", "/: {auth: optional, buffer_body: false}", 1)

// pausedUpload is a fenced request whose client stops halfway through the body.
type pausedUpload struct {
	path    string // the API responds to /report/early before it reads the body
	chunked bool
	left    time.Duration                  // initial time left on the lease
	later   func() (store.Decision, error) // the store's decision after the pause
}

type receivedBody struct {
	size       int64
	isComplete bool
}

// run sends the request, resumes it once its fence check is out of date, and returns what the API received.
func (u pausedUpload) run(t *testing.T) (*gateway, *client, receivedBody) {
	t.Helper()
	halfway, received := make(chan struct{}), make(chan receivedBody, 1)
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if control := http.NewResponseController(w); r.URL.Path == "/report/early" {
			_ = control.EnableFullDuplex()
			_ = control.Flush()
		}
		first, _ := io.CopyN(io.Discard, r.Body, halfUpload)
		close(halfway)
		rest, err := io.Copy(io.Discard, r.Body)
		received <- receivedBody{first + rest, err == nil}
	}), withAudit)
	g.setPolicy("%s", streamingLockedRoutes)

	var hasPaused atomic.Bool
	g.store.decide = func() (store.Decision, error) {
		if hasPaused.Load() {
			return u.later()
		}
		return lease(12, u.left)()
	}

	framing, half, end := fmt.Sprint("Content-Length: ", 2*halfUpload), strings.Repeat("x", halfUpload), ""
	if u.chunked {
		framing, half, end = "Transfer-Encoding: chunked", fmt.Sprintf("%x\r\n%s\r\n", halfUpload, half), "0\r\n\r\n"
	}

	c := g.connect()
	c.write(requestText("PUT "+u.path, bearerOf(t, auth.ServiceRole), "X-Volcano-Fence: report=12", framing) + half)
	receive(t, halfway, "the first half of the body")
	if u.path == "/report/early" {
		g.awaitOpenStream()
	}
	time.Sleep(110 * time.Millisecond)
	hasPaused.Store(true)
	c.write(half + end)
	return g, c, receive(t, received, "the end of the body")
}

func TestRequiredLock_IsCheckedAgainDuringAnUpload(t *testing.T) {
	t.Parallel()
	const stale = "the request sent 12"
	renewed, takenOver := lease(12, time.Minute), lease(13, time.Minute)
	slowlyDown := func() (store.Decision, error) {
		time.Sleep(1500 * time.Millisecond)
		return down()
	}

	for name, c := range map[string]struct {
		upload pausedUpload
		status int
		reason string
		token  int64 // in the audit event
	}{
		"renewed":                 {pausedUpload{"/report", false, time.Millisecond, renewed}, 200, "", 12},
		"renewed, chunked":        {pausedUpload{"/report", true, time.Millisecond, renewed}, 200, "", 12},
		"taken over":              {pausedUpload{"/report", false, time.Minute, takenOver}, 412, stale, 13},
		"taken over, chunked":     {pausedUpload{"/report", true, time.Minute, takenOver}, 412, stale, 13},
		"released":                {pausedUpload{"/report", false, time.Minute, free}, 412, stale, 0},
		"store down":              {pausedUpload{"/report", false, time.Minute, down}, 503, "", 12},
		"store outlasts timeout":  {pausedUpload{"/hurried", false, time.Minute, slowlyDown}, 503, "", 12},
		"slow store, taken over":  {pausedUpload{"/report", false, time.Minute, expiredInTransit(takenOver)}, 412, stale, 13},
		"slow store, renewed":     {pausedUpload{"/report", false, time.Minute, expiredInTransit(renewed)}, 200, "", 12},
		"two late replies":        {pausedUpload{"/report", false, time.Minute, expiredInTransit(expiredInTransit(renewed))}, 503, "", 12},
		"route without the field": {pausedUpload{"/other", false, time.Millisecond, takenOver}, 200, "", 12},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, client, body := c.upload.run(t)
			succeeds := c.status == http.StatusOK

			if r := client.read(http.MethodPut); r.StatusCode != c.status || strings.Contains(r.body, "incomplete request") == succeeds {
				t.Errorf("got %d %s, want %d and, for an error, a mention of the incomplete request", r.StatusCode, r.body, c.status)
			}
			if body.isComplete != succeeds {
				t.Errorf("complete body at the API: got %t, want %t", body.isComplete, succeeds)
			}
			if e := g.lastEvent(); e.Reason != c.reason || e.FencingToken != c.token || e.Upstream == "" || e.Outcome == "not_applied" {
				t.Errorf("got the event %s, want a forwarded request with the reason %q and the token %d", e.Line, c.reason, c.token)
			}
		})
	}
}

func TestRequiredLock_ForwardsNoDataAfterTheLeaseExpires(t *testing.T) {
	t.Parallel()
	_, _, body := pausedUpload{"/report", true, time.Millisecond, free}.run(t)
	if body.size != halfUpload {
		t.Errorf("the API received %d bytes, want only the %d from before the pause", body.size, halfUpload)
	}
}

func TestRequiredLock_AbortsAnUploadAfterAnEarlyResponse(t *testing.T) {
	t.Parallel()
	g, _, body := pausedUpload{"/report/early", false, time.Minute, free}.run(t)
	if body.isComplete {
		t.Error("the API received a complete body, want an aborted one")
	}
	g.wantEndEvent(eventcode.ByPolicy, "lease")
}

func TestRequiredLock_AbortedUploadDoesNotWaitForItsCost(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]func() (store.Decision, error){"released": free, "store down": down} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startPricedGateway(t)
			g.setPolicy("routes: {/: {lock: report, cost: 100, cost_field: tokens, timeout: 5m, buffer_body: false}}")

			var hasPaused atomic.Bool
			g.store.decide = func() (store.Decision, error) {
				if hasPaused.Load() {
					return later()
				}
				return lease(12, time.Minute)()
			}

			call := g.call("Transfer-Encoding: chunked", "X-Volcano-Fence: report=12")
			call.begin(usageOf(1))
			time.Sleep(110 * time.Millisecond)
			hasPaused.Store(true)
			call.customer.write(lastChunk)

			call.wantCancelled()
			call.wantEvents(name, "forward 200: 0", "forward 200 response_incomplete by policy: 100 estimated")
			if n := g.log.Count(costrule.TooManyAbandoned.Advice()); n > 0 {
				t.Errorf("got %d warnings that blame a disconnect, want none", n)
			}
		})
	}
}

// Under the race detector, this test also checks that the upload doesn't touch the handler's record.
func TestRequiredLock_APIRespondsDuringLeaseRecheck(t *testing.T) {
	t.Parallel()
	arrived, checking := make(chan struct{}), make(chan struct{})
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		close(arrived)
		select {
		case <-checking:
		case <-t.Context().Done():
		}
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusConflict)
	}), withAudit)

	var hasPaused atomic.Bool
	g.store.decide = func() (store.Decision, error) {
		if hasPaused.Load() {
			close(checking)
			time.Sleep(100 * time.Millisecond)
		}
		return lease(12, time.Minute)()
	}

	// Add the lock after the request is admitted, which must also enable the check.
	c := g.streamingBodies().connect()
	length := fmt.Sprint("Content-Length: ", halfUpload+1)
	c.write(requestText("PUT /report", bearerOf(t, auth.ServiceRole), "X-Volcano-Fence: report=12", length, "Expect: 100-continue"))
	c.want("HTTP/1.1 100 Continue\r\n\r\n")
	g.setPolicy("%s", streamingLockedRoutes)
	c.write(strings.Repeat("x", halfUpload))
	receive(t, arrived, "the request")

	time.Sleep(110 * time.Millisecond)
	hasPaused.Store(true)
	c.write("x")
	c.read(http.MethodPut).want(t, "the API's own response", "409")
}
