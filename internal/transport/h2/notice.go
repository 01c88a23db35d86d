package h2

import "golang.org/x/net/http2"

// noticeFrame is a GOAWAY with the highest stream id and NO_ERROR. It asks the client to open no further streams, but refuses
// none; see RFC 9113, section 6.8.
const noticeFrame = "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x7f\xff\xff\xff" + "\x00\x00\x00\x00"

// notice decides when a stopping gateway sends noticeFrame. x/net's own GOAWAY won't do before the port closes: x/net then
// drops the requests that are already on their way, and load balancers can't repeat one that has a body.
//
// The notice follows a response, because some clients give up their open requests at any GOAWAY.
type notice struct {
	isRetired func() bool

	out         frameScanner
	inHeaders   bool // true while a CONTINUATION has to come next
	isDue       bool
	hasGoneAway bool // true after any GOAWAY, because a later one must not name a higher stream id
}

// isNext reports whether noticeFrame has to be sent now.
func (n *notice) isNext() bool {
	mayInsert := n.out.isBetweenFrames() && !n.inHeaders
	return n.isDue && !n.hasGoneAway && mayInsert
}

// observe takes the next bytes that x/net has written.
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
