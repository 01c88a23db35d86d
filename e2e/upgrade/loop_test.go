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
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// A forwarding loop stops after ten passes in total, so each release has to count the other's marks.
func TestLoop_CountsPassesThroughBothReleases(t *testing.T) {
	t.Parallel()
	address := redistest.FreeAddr(t)
	shared := sharedSettings(t, "", harness.Settings{"GATEWAY_UPSTREAM": "http://" + address, "GATEWAY_PROXY_AUTH": "optional"})
	previous := harness.StartPrevious(t, shared)

	var rounds atomic.Int64
	relay := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		rounds.Add(1)
		r.SetURL(&url.URL{Scheme: "http", Host: strings.TrimPrefix(previous.URL, "http://")})
	}})
	t.Cleanup(relay.Close)
	shared["GATEWAY_UPSTREAM"] = relay.URL
	shared["GATEWAY_ADDR"] = address
	current := harness.Start(t, shared)

	for name, first := range map[string]*harness.Gateway{"previous": previous, "current": current} {
		got := first.ClientWith(t, "").Do(harness.Get("/page"))
		if n := rounds.Swap(0); got.Status != http.StatusBadGateway || n != 5 {
			t.Errorf("a loop that starts at the %s release: got %v after %d rounds through both gateways, want 502 after 5", name, got, n)
		}
	}
}
