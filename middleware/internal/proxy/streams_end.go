package proxy

import (
	"cmp"
	"errors"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// endedByFor maps a cancellation cause to an ended_by value. It needs no case for streams ended by cutOff, because
// ended_by is already set for those.
func endedByFor(cause error) string {
	switch {
	case errors.Is(cause, errStopped):
		return eventcode.ByShutdown
	case errors.Is(cause, errResponseTimeout):
		return eventcode.ByAPI
	}
	return eventcode.ByClient // the client disconnected, or its upload was too slow, too large or incomplete
}

// sentBytes counts the bytes sent after the response headers.
type sentBytes struct {
	bytes     int64
	firstByte time.Duration // time from request arrival to the first byte; 0 if nothing was sent
}

func (s *sentBytes) add(x *exchange, n int) {
	if s.bytes == 0 && n > 0 {
		s.firstByte = x.elapsed()
	}
	s.bytes += int64(n)
}

// settle releases the request's permits and charges any cost reported in the body. Only the first call has an effect.
func (x *exchange) settle() {
	if x.isSettled {
		return
	}
	x.isSettled = true
	x.record.SettleStream(x.endBill())
}

// endStreaming finishes a response that outlived its handler. It is called by x.end.
//
// Order matters. The upstream connection is released before the concurrency permits, so the API sees this request end
// before another takes its place. The end event comes last because it must include the credits charged.
func (x *exchange) endStreaming() {
	x.writingSince.Store(0)
	x.drainBody()
	x.releaseUpstream()
	x.settle()

	by, reason := x.lifetime.EndedBy()
	by = cmp.Or(by, eventcode.ByClient) // empty means that even the headers couldn't be written
	if by == eventcode.ByClient && (x.sendTimedOut.Load() || clientconn.HasTimedOut(x.clientConn)) {
		reason = reasonStalled
	}

	x.ending.By = by
	x.ending.Reason = reason
	x.ending.FirstByte = x.toClient.firstByte
	x.ending.Total = x.elapsed()
	x.ending.Sent = x.toClient.bytes
	x.ending.IsComplete = x.received
	x.record.ReportStream(x.client, &x.ending)
}

// discard ends an exchange whose body won't be sent because the client connection is already closed. fasthttp would
// eventually close the body and end the exchange itself, but by then the request's record is gone.
func (x *exchange) discard() {
	_ = x.client.Response.CloseBodyStream() // ends the exchange; never fails
}

// OpenStreams returns the number of open WebSockets plus responses that have lasted long enough to count as streams.
func (p *Proxy) OpenStreams() int {
	isStream := func(x *exchange) bool {
		if s := x.openStream.Load(); s != nil && s.webSocket != nil {
			return true
		}
		return x.streaming.Load() && x.elapsed()-x.headersAt >= streamend.MinTime
	}
	return len(p.exchanges.matching(isStream))
}
