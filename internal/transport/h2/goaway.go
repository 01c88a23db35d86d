package h2

import "golang.org/x/net/http2"

// advisoryGoAwayFrame is a GOAWAY with the maximum stream id and NO_ERROR. It asks the client to stop opening streams but
// doesn't refuse any; see RFC 9113, section 6.8.
const advisoryGoAwayFrame = "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x7f\xff\xff\xff" + "\x00\x00\x00\x00"

// advisoryGoAway decides when to send advisoryGoAwayFrame during shutdown.
//
// x/net's own GOAWAY is unsuitable while the gateway is still listening. After sending it, x/net drops requests that
// were already in transit. A load balancer can't retry such a request if it has a body.
//
// The frame is held back until a response ends, because some clients abandon their in-flight requests on any GOAWAY.
//
// On Linux, the frame is sent in the same packet as the end of that response, but in its own TLS record. When Node reads
// a GOAWAY, it fails any requests that are still queued. It flushes that queue after reading each record, so the queue is
// empty when it reaches the GOAWAY.
type advisoryGoAway struct {
	isRetired func() bool

	out         frameScanner
	inHeaders   bool // true if the next frame must be a CONTINUATION
	isDue       bool
	hasGoneAway bool // true once any GOAWAY was sent; advisoryGoAwayFrame must not follow one with a lower stream id
}

// isPending reports whether the gateway is shutting down and has yet to send a GOAWAY.
func (a *advisoryGoAway) isPending() bool { return !a.hasGoneAway && a.isRetired() }

// isNext reports whether advisoryGoAwayFrame has to be sent now.
func (a *advisoryGoAway) isNext() bool {
	mayInsert := a.out.isBetweenFrames() && !a.inHeaders
	return a.isDue && !a.hasGoneAway && mayInsert
}

// observe scans the bytes that x/net just wrote.
func (a *advisoryGoAway) observe(written []byte) {
	for len(written) > 0 {
		rest, frame, isHeader := a.out.scan(written)
		written = rest
		if isHeader {
			a.note(frame)
		}
	}
}

func (a *advisoryGoAway) note(frame http2.FrameHeader) {
	hasFields := frame.Type == http2.FrameHeaders || frame.Type == http2.FrameContinuation
	a.inHeaders = hasFields && !frame.Flags.Has(http2.FlagHeadersEndHeaders)

	switch {
	case frame.Type == http2.FrameGoAway:
		a.hasGoneAway = true
	case endsStream(frame) && a.isRetired():
		a.isDue = true
	}
}
