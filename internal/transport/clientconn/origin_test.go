package clientconn

import (
	"bufio"
	"net/textproto"
	"regexp"
	"strings"
	"testing"
)

// plainHeaders matches header lines that have a value and aren't folded, followed by the empty line.
var plainHeaders = regexp.MustCompile(`^([\w-]+:[ \t]*[!-~][ -~]{0,200}\r\n)*\r\n`)

// FuzzOriginFinder compares originFinder with net/textproto on a request that arrives in several reads. The bits of
// splits select the lines that end a read.
func FuzzOriginFinder(f *testing.F) {
	for _, seed := range []string{
		"Host: a\r\norigin:  https://a.example:8443 \r\n\r\n", "Origin: first\r\nOrigin: second\r\n\r\n",
		"X-Origin: a\r\nOrigin-X: b\r\n\r\n", "Host: a\r\n\r\nOrigin: in the body\r\n",
	} {
		f.Add(seed, uint8(0))
		f.Add(seed, uint8(0xff))
	}

	f.Fuzz(func(t *testing.T, rest string, splits uint8) {
		var finder originFinder
		finder.search([]byte("POST / HTTP/1.1\r\n"), true)
		var part []byte
		for i, line := range strings.SplitAfter(rest, "\n") {
			if part = append(part, line...); splits>>(i%8)&1 == 1 {
				finder.search(part, false)
				part = nil
			}
		}
		finder.search(part, false)

		got := finder.foundOrigin()
		if len(got) > maxOrigin || strings.Contains(got, "\n") {
			t.Errorf("%q: got origin %q, want one line of at most %d bytes", rest, got, maxOrigin)
		}
		header, err := textproto.NewReader(bufio.NewReader(strings.NewReader(rest))).ReadMIMEHeader()
		if head := plainHeaders.FindString(rest); err == nil && head != "" && len(head) <= maxOrigin && got != header.Get("Origin") {
			t.Errorf("%q: got origin %q, want %q", rest, got, header.Get("Origin"))
		}
	})
}
