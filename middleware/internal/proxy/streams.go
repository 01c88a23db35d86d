package proxy

import (
	"errors"
	"net/http"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/middleware/internal/admission"
)

// stream is an open WebSocket, event stream, or other response of unknown length.
type stream struct {
	check     *admission.StreamCheck
	webSocket *webSocket // nil unless the stream is a WebSocket
	resumable bool       // true if the client can reconnect without side effects, so Drain may end the stream
}

// newStream returns the stream for a subscription: the WebSocket w or, if w is nil, a GET event stream.
func (x *exchange) newStream(w *webSocket) *stream {
	s := x.newUnresumableStream(0)
	s.webSocket = w
	s.resumable = true
	return s
}

// newUnresumableStream returns the stream for a response that the client can't resume. If the gateway cuts it off, the
// client sees a truncated response.
func (x *exchange) newUnresumableStream(grace time.Duration) *stream {
	return &stream{check: x.proxy.admission.NewStreamCheck(x.client, x.record, x.hookState.Passed(), grace)}
}

// beginEventStream is called when the response turns out to be an event stream. If the request didn't ask for one, the
// exchange tries to swap its slot for a stream slot. It doesn't queue for that slot, because it would tie up an
// upstream connection while waiting.
func (x *exchange) beginEventStream() error {
	if x.record.Method != http.MethodGet {
		// If the swap fails, carry on with the current slot. The upstream has already started the work, and a response
		// to a non-GET request is expected to end.
		if x.kind != kindPostStream {
			x.trySwapSlot(kindPostStream)
		}
		x.openStream.Store(x.newUnresumableStream(x.proxy.postStreamGrace))
		return nil
	}

	if verdict := x.entry.Subscribe(x.route.share(), pressureOnSubscription(x.clientConn, x.hops)); verdict.Action == shares.Reject {
		x.proxy.withoutSlot[kindEventStream].Add(1)
		x.proxy.warnAboutSpace(x.clientConn, x.route, verdict)
		return errNoSpaceForResponse
	}
	if x.kind != kindEventStream && !x.trySwapSlot(kindEventStream) {
		x.proxy.withoutSlot[kindEventStream].Add(1)
		return errNoStreamSlot
	}

	x.beginSubscription()
	x.openStream.Store(x.newStream(nil))
	return nil
}

// recheckStreams ends the streams that would no longer be admitted. It doesn't run in the supervisor, because
// verifying a credential may have to wait for a key set to be fetched.
func (p *Proxy) recheckStreams(now time.Time) {
	for _, x := range p.exchanges.startedBefore(now.Add(-minPoll)) {
		if s := x.openStream.Load(); s != nil {
			if reason := s.check.Refusal(p.routes().table, now); reason != "" {
				x.lifetime.SetEndedBy(eventcode.ByPolicy, reason)
				x.cutOff(s, closePolicyViolation, reason)
				x.interruptIfStalled(eventcode.ByPolicy)
			}
		}
	}
}

// cutOff ends a stream without waiting. Only a WebSocket can tell the client why.
func (x *exchange) cutOff(s *stream, code uint16, reason string) {
	switch {
	case s.webSocket != nil:
		s.webSocket.close(code, reason)
	case code == closeGoingAway:
		x.cancel(errStreamDrained)
	default:
		x.cancel(errStreamEnded)
	}
}

// endsNormally reports whether a response that was cut off may still be given a clean ending. This is true only for a
// resumable event stream that the gateway itself ended. Any other truncated response must not look complete.
func (x *exchange) endsNormally() bool {
	return errors.Is(x.lifetime.Err(), errStreamEnded) && x.openStream.Load().resumable && x.response.length < 0
}
