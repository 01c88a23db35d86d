package request

import (
	"bufio"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
)

func TestDropLargeBuffers(t *testing.T) {
	for name, c := range map[string]struct {
		target, headers string
		kept            bool
	}{
		"usual":        {"/", strings.Repeat("a:\r\n", typicalHeaderLines-2), true},
		"many headers": {"/", strings.Repeat("a:\r\n", typicalHeaderLines+1), false},
		"long headers": {"/", "a: " + strings.Repeat("a", TypicalHeaderBytes) + "\r\n", false},
		"many cookies": {"/", "Cookie: " + strings.Repeat("a;", typicalParameters+1) + "\r\n", false},
		"long query":   {"/?" + strings.Repeat("a&", typicalParameters+1), "", false},
		"long target":  {"/" + strings.Repeat("a", TypicalHeaderBytes), "", false},
	} {
		var r fasthttp.RequestCtx
		if err := r.Request.Header.Read(bufio.NewReaderSize(strings.NewReader("GET "+c.target+" HTTP/1.1\r\nHost: a\r\n"+c.headers+"\r\n"), protocol.MaxHeader)); err != nil {
			t.Fatal(err)
		}
		DropLargeBuffers(&r)
		if kept := len(r.Request.Header.RawHeaders()) > 0; kept != c.kept {
			t.Errorf("%s: header buffer kept: %v, want %v", name, kept, c.kept)
		}
	}
}
