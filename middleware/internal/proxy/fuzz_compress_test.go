package proxy

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
)

// codingSyntax matches one item of Accept-Encoding, which may be empty; see RFC 9110, sections 12.4.2 and 12.5.3.
var codingSyntax = regexp.MustCompile("^[ \t]*(?:([-\\w!#$%&'*+.^`|~]+)(?:[ \t]*;[ \t]*[qQ]=(0(?:\\.\\d{0,3})?|1(?:\\.0{0,3})?))?[ \t]*)?$")

// FuzzAcceptsGzip compares acceptsGzip with RFC 9110. Each line of the input is one header.
func FuzzAcceptsGzip(f *testing.F) {
	for _, seed := range []string{
		"gzip", "br, GZip ; Q=0.001", "gzip;q=0", "*", "*;q=0.", "*, gzip; q=0.000", "*;q=0\ngzip;q=1.0", "gzip;q=0, gzip", "x-gzip,,gzipped",
		"identity", "gzip;q=x", "br;gzip", "",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, values string) {
		var header fasthttp.RequestHeader
		for value := range strings.SplitSeq(values, "\n") {
			header.Add(fasthttp.HeaderAcceptEncoding, value)
		}
		got := acceptsGzip(&header)

		allows := map[string][]bool{} // by coding; if a coding is repeated, any of its weights may count
		for item := range strings.SplitSeq(strings.ReplaceAll(values, "\n", ","), ",") {
			if parts := codingSyntax.FindStringSubmatch(item); parts != nil {
				coding, weight := strings.ToLower(parts[1]), parts[2]
				allows[coding] = append(allows[coding], weight == "" || strings.Trim(weight, "0.") != "")
			} else if strings.Contains(strings.ToLower(item), "gzip") || strings.Contains(item, "*") {
				return // the RFC doesn't say what a malformed item means
			}
		}

		want := []bool{false}
		if allows["gzip"] != nil {
			want = allows["gzip"]
		} else if allows["*"] != nil {
			want = allows["*"]
		}
		if !slices.Contains(want, got) {
			t.Errorf("%q: got %t, want %t", values, got, !got)
		}
	})
}
