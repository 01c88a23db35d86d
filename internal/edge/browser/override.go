package browser

import (
	"bytes"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// OverridesMethod reports whether the request carries a method override that a framework might honor. It's safe to call
// during an upload. An upload may add trailers to the parsed headers, but this function reads the raw ones.
func OverridesMethod(h *fasthttp.RequestHeader) bool {
	var buffer [64]byte
	for line := range bytes.Lines(h.RawHeaders()) {
		if first := line[0] | 0x20; 'a' <= first && first < 'x' { // fast path: override headers start with X
			continue
		}

		name, _, _ := bytes.Cut(line, []byte(":"))
		if headerrules.OverridesMethod(clientconn.NormalizeHeader(buffer[:0], name)) {
			return true
		}
	}

	_, query, _ := bytes.Cut(h.RequestURI(), []byte("?"))
	return hasMethodField(query)
}

// hasMethodField reports whether a framework might find a _method parameter in query.
func hasMethodField(query []byte) bool {
	var buffer [64]byte
	for parameter := range bytes.FieldsFuncSeq(query, func(r rune) bool { return r == '&' || r == ';' }) {
		name, _, _ := bytes.Cut(parameter, []byte("="))
		name = fasthttp.AppendUnquotedArg(buffer[:0], name)

		// PHP skips leading spaces, truncates the name at a NUL and treats a dot as an underscore. Other frameworks
		// drop brackets.
		name = bytes.TrimLeft(name, " []")
		if end := bytes.IndexAny(name, "[]\x00"); end >= 0 {
			name = name[:end]
		}
		if bytes.EqualFold(name, []byte("_method")) || bytes.EqualFold(name, []byte(".method")) {
			return true
		}
	}
	return false
}
