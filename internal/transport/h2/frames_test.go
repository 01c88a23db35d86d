package h2

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"golang.org/x/net/http2"
)

// FuzzFrameScanner checks that the scanner finds the same frames as x/net, however the bytes are split into reads.
func FuzzFrameScanner(f *testing.F) {
	const (
		settings    = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
		reservedBit = "\x00\x00\x01\x01\x05\x80\x00\x00\x03" + "\x82"
		unfinished  = "\xff\xff\xff\x00\x01\x00\x00\x00\x01" + settings
	)
	for _, size := range []uint8{0, 3, 8, 255} {
		f.Add([]byte(settings+reservedBit+advisoryGoAwayFrame), size)
		f.Add([]byte(advisoryGoAwayFrame+unfinished), size)
		f.Add([]byte(settings+settings[:5]), size)
	}

	f.Fuzz(func(t *testing.T, data []byte, size uint8) {
		var scanner frameScanner
		var got []http2.FrameHeader
		for part := range slices.Chunk(data, int(size)+1) {
			for len(part) > 0 {
				rest, frame, isHeader := scanner.scan(part)
				if isHeader {
					got = append(got, frame)
				}
				part = rest
			}
		}

		var want []http2.FrameHeader
		var err error
		for from := bytes.NewReader(data); from.Len() > 0 && err == nil; {
			var h http2.FrameHeader
			if h, err = http2.ReadFrameHeader(from); err == nil {
				want = append(want, http2.FrameHeader{Type: h.Type, Flags: h.Flags, Length: h.Length, StreamID: h.StreamID}) // without the unexported field
				_, err = io.CopyN(io.Discard, from, int64(h.Length))
			}
		}

		if !slices.Equal(got, want) || scanner.isBetweenFrames() != (err == nil) {
			t.Errorf("%q in reads of %d bytes: got %v (complete: %t), want %v (error: %v)", data, int(size)+1, got, scanner.isBetweenFrames(), want, err)
		}
	})
}
