package proxy

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/project-locks/gateway/configs/policy"
)

// recheckInterval is how often the open streams are checked against the current keys and policy.
const recheckInterval = 500 * time.Millisecond

// stream is an open WebSocket or event stream. It can stay open forever, so the gateway ends it at shutdown, and when
// its request would no longer be admitted. It shares no memory with the request, because a check may still be running
// after the request has ended.
type stream struct {
	path      string
	recheck   func(policy.Route) (reason string)
	webSocket *webSocket // nil for an event stream
	resumable bool       // true if the client can reconnect without repeating an action

	routes *routes // the routes at the time of the last check
	route  *route  // the path's route at that time; nil if it had none
}

func (x *exchange) newStream(w *webSocket) *stream {
	path, _, _ := strings.Cut(string(x.client.Request.Header.RequestURI()), "?")
	return &stream{path: path, recheck: x.proxy.admission.Recheck(x.record), webSocket: w, resumable: w != nil || x.record.Method == http.MethodGet}
}

// beginEventStream is called when the response turns out to be an event stream. If the request didn't ask for one,
// the exchange trades its slot for a stream's slot. It doesn't wait for that, because it already holds a connection.
func (x *exchange) beginEventStream() error {
	if x.kind != kindEventStream {
		streams := x.route.service.slots[kindEventStream]
		if !streams.tryAcquire(x.hops[0]) {
			x.proxy.withoutSlot[kindEventStream].Add(1)
			return errNoStreamSlot
		}
		x.slots.release(x.hops[0])
		x.slots = streams
	}

	x.open.Store(x.newStream(nil))
	return nil
}

// recheckStreams ends the streams that would no longer be admitted. It doesn't run in the supervisor, because
// verifying a credential may have to wait for a key set to be fetched.
func (p *Proxy) recheckStreams(now time.Time) {
	for _, x := range p.exchanges.startedBefore(now.Add(-minPoll)) {
		if s := x.open.Load(); s != nil {
			if reason := s.refusal(p.routes()); reason != "" {
				x.endStream(s, closePolicyViolation, reason)
			}
		}
	}
}

// refusal returns why the stream is no longer admitted, or "".
func (s *stream) refusal(current *routes) string {
	if s.routes != current { // the policy has changed, or this is the first check
		s.routes = current
		s.route, _ = current.find(s.path)
	}

	if s.route == nil {
		return "path no longer forwarded"
	}
	return s.recheck(s.route.Route.Route)
}

// endStream ends a stream without waiting. Only a WebSocket can tell the client why.
func (x *exchange) endStream(s *stream, code uint16, reason string) {
	if s.webSocket != nil {
		s.webSocket.close(code, reason)
	} else {
		x.cancel(errStreamEnded)
	}
}

// endsNormally reports whether the gateway has ended an event stream that the client can resume. Any other
// response that is cut off must not look complete.
func (x *exchange) endsNormally() bool {
	return errors.Is(x.cancelled(), errStreamEnded) && x.open.Load().resumable && x.response.length < 0
}
