package h2

import (
	"encoding/binary"
	"math"

	"golang.org/x/net/http2"
)

// frameScanner finds the frame headers in one direction of a connection, no matter how the bytes are split up.
type frameScanner struct {
	header [9]byte // length, type, flags and stream; see RFC 9113, section 4.1
	filled int     // header bytes seen so far
	left   int     // bytes remaining before the next header
}

// remaining returns the number of bytes left in the current header or payload.
func (s *frameScanner) remaining() int {
	if s.left > 0 {
		return s.left
	}
	return len(s.header) - s.filled
}

func (s *frameScanner) isBetweenFrames() bool { return s.left == 0 && s.filled == 0 }

// scan consumes the bytes of p that belong to the current header or payload and returns the rest. If they complete a
// header, it also returns the parsed header.
func (s *frameScanner) scan(p []byte) (rest []byte, frame http2.FrameHeader, isHeader bool) {
	n := min(len(p), s.remaining())
	if s.left > 0 {
		s.left -= n
		return p[n:], frame, false
	}

	s.filled += copy(s.header[s.filled:], p)
	if s.filled < len(s.header) {
		return p[n:], frame, false
	}

	frame = http2.FrameHeader{
		Length:   binary.BigEndian.Uint32(s.header[:]) >> 8,
		Type:     http2.FrameType(s.header[3]),
		Flags:    http2.Flags(s.header[4]),
		StreamID: binary.BigEndian.Uint32(s.header[5:]) & math.MaxInt32,
	}
	s.filled = 0
	s.left = int(frame.Length)
	return p[n:], frame, true
}
