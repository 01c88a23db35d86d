package proxy_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestVary_IncludesTheKeyHeader(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) { w.Header()["Vary"] = r.Header["Send"] }))
	g.setPolicy("routes: {/: {auth: off}, /rest: {auth: optional, key_header: X_Api-Key}}")

	for _, c := range []struct {
		path string
		sent []string
		want string
	}{
		{"/rest", nil, "Authorization, X_Api-Key"},
		{"/rest", []string{"Send: Origin,Accept", "Send: Cookie"}, "Origin, Accept, Cookie, Authorization, X_Api-Key"},
		{"/rest", []string{"Send: x_api-key, Origin"}, "Origin, Authorization, X_Api-Key"},
		{"/rest", []string{"Send: *", "Send: Origin"}, "*"},
		{"/other", []string{"Send: Origin", "Send: Cookie"}, "Origin | Cookie"},
	} {
		if got := strings.Join(g.get(c.path, c.sent...).Header.Values("Vary"), " | "); got != c.want {
			t.Errorf("%s with %q: Vary is %q, want %q", c.path, c.sent, got, c.want)
		}
	}
}
