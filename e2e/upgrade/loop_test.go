package upgrade

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// TestPreviousRelease_SharesThePassLimit covers what 0.20.0 added: a forwarding loop stops after ten passes in
// total, so each release has to count the other's marks.
func TestPreviousRelease_SharesThePassLimit(t *testing.T) {
	t.Parallel()
	address := redistest.FreeAddr(t)
	secret := harness.NewSecret()
	previous := harness.StartPrevious(t, harness.Settings{"GATEWAY_JWT_SECRET": secret, "GATEWAY_UPSTREAM": "http://" + address})

	var rounds atomic.Int64
	relay := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		rounds.Add(1)
		r.SetURL(&url.URL{Scheme: "http", Host: strings.TrimPrefix(previous.URL, "http://")})
	}})
	t.Cleanup(relay.Close)
	current := harness.Start(t, harness.Settings{"GATEWAY_JWT_SECRET": secret, "GATEWAY_UPSTREAM": relay.URL, "GATEWAY_ADDR": address})

	for name, first := range map[string]*harness.Gateway{"previous": previous, "current": current} {
		got := first.ClientWith(t, "").Do(harness.Get("/page"))
		if n := rounds.Swap(0); got.Status != http.StatusBadGateway || n != 5 {
			t.Errorf("a loop that starts at the %s release: got %v after %d rounds through both gateways, want 502 after 5", name, got, n)
		}
	}
}
