package admission

import (
	"math/big"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

var fenceSyntax = regexp.MustCompile(`^([\w.:-]+)=\+?0*([1-9]\d*)$`)

// FuzzReadFence compares readFence with the header's grammar. Each line of the input is one header.
func FuzzReadFence(f *testing.F) {
	for _, seed := range []string{
		"report=1797499052964521", "a.b:c-d_e=1", "a=+07", "a=0", "a=-1", "a=0x1", "a=1_0", "a=1=2", "a =1", "=1", "..=1", "a/b=1", "a", "",
		"a=9223372036854775807", "a=9223372036854775808", "a=1\na=1", "a=1, b=2", strings.Repeat("k", protocol.MaxKey+1) + "=1",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, values string) {
		if strings.Contains(values, "\r") { // the server refuses it
			return
		}
		var c fasthttp.RequestCtx
		for value := range strings.SplitSeq(values, "\n") {
			c.Request.Header.Add(protocol.HeaderFence, value)
		}
		key, token, err := readFence(&c)

		var wantKey string
		var wantToken int64
		if parts := fenceSyntax.FindStringSubmatch(values); parts != nil {
			number, _ := new(big.Int).SetString(parts[2], 10)
			if number.IsInt64() && len(parts[1]) <= protocol.MaxKey && parts[1] != "." && parts[1] != ".." {
				wantKey, wantToken = parts[1], number.Int64()
			}
		}

		if key != wantKey || token != wantToken {
			t.Errorf("%q: got key %q and token %d, want %q and %d", values, key, token, wantKey, wantToken)
		}
		if isRefused := err != nil && request.ToErrorResponse(err).Status == http.StatusBadRequest; isRefused != (wantKey == "") {
			t.Errorf("%q: got error %v, want a 400 if and only if the header is malformed", values, err)
		}
	})
}
