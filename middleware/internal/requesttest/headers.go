package requesttest

import (
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/middleware/internal/request"
)

// WantIDs checks a response's X-Request-Id and Request-Id headers.
func WantIDs(t *testing.T, h *fasthttp.ResponseHeader, withX, withoutX string) {
	t.Helper()
	var got [2]string // a repeated header shows as a longer value
	for name, value := range h.All() {
		for i, wanted := range []string{"X-Request-Id", "Request-Id"} {
			if request.IsHeader(name, wanted) {
				got[i] += string(value)
			}
		}
	}
	if got != [2]string{withX, withoutX} {
		t.Errorf("X-Request-Id and Request-Id are %q, want %q and %q", got, withX, withoutX)
	}
}
