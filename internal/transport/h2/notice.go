package h2

import "golang.org/x/net/http2"

// noticeFrame is a GOAWAY with the maximum stream id and NO_ERROR. It asks the client to stop opening streams but
// doesn't refuse any; see RFC 9113, section 6.8.
const noticeFrame = "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x7f\xff\xff\xff" + "\x00\x00\x00\x00"

// notice decides when to send noticeFrame during shutdown.
//
// x/net's own GOAWAY is unsuitable while the gateway is still listening. After sending it, x/net drops requests that
// were already in transit. A load balancer can't retry such a request if it has a body.
//
// The notice is held back until a response ends, because some clients abandon their in-flight requests on any GOAWAY.
type notice struct {
	isRetired func() bool

	out         frameScanner
	inHeaders   bool // true if the next frame must be a CONTINUATION
	isDue       bool
	hasGoneAway bool // true once any GOAWAY was sent; noticeFrame must not follow one with a lower stream id
}

// isNext reports whether noticeFrame has to be sent now.
func (n *notice) isNext() bool {
	mayInsert := n.out.isBetweenFrames() && !n.inHeaders
	return n.isDue && !n.hasGoneAway && mayInsert
}

// observe scans the bytes that x/net just wrote.
func (n *notice) observe(written []byte) {
	for len(written) > 0 {
		rest, frame, isHeader := n.out.scan(written)
		written = rest
		if isHeader {
			n.note(frame)
		}
	}
}

func (n *notice) note(frame http2.FrameHeader) {
	hasFields := frame.Type == http2.FrameHeaders || frame.Type == http2.FrameContinuation
	n.inHeaders = hasFields && !frame.Flags.Has(http2.FlagHeadersEndHeaders)

	switch {
	case frame.Type == http2.FrameGoAway:
		n.hasGoneAway = true
	case endsStream(frame) && n.isRetired():
		n.isDue = true
	}
}
