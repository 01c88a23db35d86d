package embedded

import (
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// The host sends a streamed body, or serves a hijacked connection, after its handler has returned. fasthttp offers no way
// to wrap either one, so the gateway doesn't see their bytes. It learns of the end when fasthttp closes the request's
// user values, and it ends a stream by closing the connection.

// smallStream is the size up to which a streamed body, such as a small file, counts as sent when its handler returns.
// Otherwise the client could have the whole body, and send its next request, before the permit is released.
const smallStream = 64 << 10

func outlivesHandler(host *fasthttp.RequestCtx) bool {
	length := host.Response.Header.ContentLength()
	isLong := host.Response.IsBodyStream() && (length < 0 || length > smallStream)
	return host.Hijacked() || (isLong && !host.IsHead())
}

// hostStream is a response that outlives its handler. It holds its request's permits until it ends.
type hostStream struct {
	request *guardedRequest
	conn    net.Conn
	pipe    io.Closer              // the body, if another goroutine may close it; otherwise nil
	check   *admission.StreamCheck // nil for a body of known length, which may always finish

	isHijacked   bool
	isResumable  bool            // true if the client can reconnect without side effects
	isHalfClosed bool            // true if the client had closed its side before the response began
	stopping     <-chan struct{} // closed when the host shuts down

	mu         sync.Mutex
	timer      *time.Timer // runs the next check
	isReported bool        // true once the permits and the Record have been released
	isOver     bool        // true once the host is done with the response; conn may then be serving another request
}

// beginStream bills and audits a response that outlives its handler, and watches it until it ends.
func (g *guardedRequest) beginStream() {
	host := g.host
	s := &hostStream{request: g, conn: host.Conn(), isHijacked: host.Hijacked(), stopping: stoppingOf(host)}
	switch body := host.Response.BodyStream().(type) {
	case net.Conn: // the pipe that SetBodyStreamWriter creates
		s.pipe = body
	case *io.PipeReader:
		s.pipe = body
	}

	grace := admission.EndlessGrace
	isEventStream := browser.IsEventStream(host.Response.Header.ContentType())
	switch {
	case s.isHijacked, isEventStream && g.request.IsGet():
		s.isResumable = true
		grace = 0
	case isEventStream:
		grace = admission.PostStreamGrace
	}

	if s.isHijacked || isEventStream || host.Response.Header.ContentLength() < 0 {
		s.check = g.first.Locks.NewStreamCheck(g.request, g.record, nil, grace)
		s.check.Rules = g.rules
		s.isHalfClosed = socket.PeerClosed(s.conn)
	}

	g.record.Account.KeepPermits()
	g.billCredits()
	g.audit()
	g.record.Report()
	g.closeAfterResponse(s)

	s.mu.Lock()
	defer s.mu.Unlock()
	g.first.shared.streams.add(s)
	g.uncount() // Close ends a stream instead of waiting for it
	if s.check != nil {
		s.timer = time.AfterFunc(admission.RecheckInterval, s.recheck)
	}
}

// recheck ends the stream if it must not continue, and otherwise schedules the next check.
func (s *hostStream) recheck() {
	reason := s.check.Refusal(s.request.first.routes().table, time.Now()) // may block, so don't hold the lock yet

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.isOver:
	case s.isReported: // the client hasn't read the end of its stream
		s.disconnect()
	case reason != "":
		s.cutOff(eventcode.ByPolicy, reason)
	case s.isResumable && request.IsClosed(s.stopping): // the host's shutdown would otherwise wait forever
		s.cutOff(eventcode.ByShutdown, "")
	case s.hasClientLeft(): // the host notices only when it next writes, which may be never
		s.disconnect()
		s.report(nil)
	default:
		s.timer.Reset(admission.RecheckInterval)
	}
}

func (s *hostStream) hasClientLeft() bool {
	mayStillRead := s.isHijacked || s.isHalfClosed
	return socket.Broken(s.conn) || (!mayStillRead && socket.PeerClosed(s.conn))
}

// cutOff ends the stream. Only a resumable event stream gets a clean ending, because any other truncated response must
// not look complete.
func (s *hostStream) cutOff(by, reason string) {
	s.report(&streamend.End{By: by, Reason: reason, Total: time.Since(s.request.record.Time), Interrupted: !s.isResumable})
	if s.isResumable && s.pipe != nil {
		_ = s.pipe.Close()
		s.timer.Reset(admission.RecheckInterval)
		return
	}
	s.disconnect()
}

// disconnect closes the connection, and then the body so that the host stops waiting for it.
func (s *hostStream) disconnect() {
	_ = s.conn.Close()
	if s.pipe != nil {
		_ = s.pipe.Close()
	}
}

// report releases the permits and the Record. Given an end, it also writes the end event. The gateway can't tell who
// ended a stream unless it did so itself. Only the first call has an effect.
func (s *hostStream) report(end *streamend.End) {
	if s.isReported {
		return
	}
	s.isReported = true

	g := s.request
	g.record.SettleStream(0)
	if end != nil {
		g.record.ReportStream(g.request, end)
	}
	g.release()
	g.first.shared.streams.remove(s)
}

// Close implements io.Closer. fasthttp calls it once the body has been sent or the hijacked connection's handler has returned.
func (s *hostStream) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.isOver = true
	if s.timer != nil {
		s.timer.Stop()
	}
	s.report(nil)
	return nil
}

// stop ends the stream because the gateway is closing, and can't check it any longer.
func (s *hostStream) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case s.isReported:
	case s.check == nil:
		s.report(nil)
	default:
		s.cutOff(eventcode.ByShutdown, "")
	}
}

// hostStreams is the set of a gateway's unreported streams. The host's limit on connections bounds it.
type hostStreams struct {
	mu   sync.Mutex
	open map[*hostStream]struct{}
}

func (h *hostStreams) add(s *hostStream) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.open[s] = struct{}{}
}

func (h *hostStreams) remove(s *hostStream) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.open, s)
}

// endStreams ends the host's open streams, releases their permits and audits them.
func (e Handlers) endStreams() {
	streams := &e.shared.streams
	streams.mu.Lock()
	open := slices.Collect(maps.Keys(streams.open))
	streams.mu.Unlock()

	var stopping sync.WaitGroup
	for _, s := range open {
		stopping.Go(s.stop) // each may wait for the store
	}
	stopping.Wait()
}
