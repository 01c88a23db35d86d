package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// caches start a caching proxy in front of a gateway, and return its address.
var caches = map[string]func(t *testing.T, behind string) string{
	"haproxy":                   func(t *testing.T, behind string) string { return startCachingHAProxy(t, behind, "off") },
	"haproxy with process-vary": func(t *testing.T, behind string) string { return startCachingHAProxy(t, behind, "on") },
	"nginx": func(t *testing.T, behind string) string {
		location := fmt.Sprintf("location / { proxy_pass http://%s; proxy_cache responses; }", behind)
		return startNginx(t, location, "proxy_cache_path cache keys_zone=responses:1m;").address
	},
}

func startCachingHAProxy(t *testing.T, behind, processVary string) string {
	return startHAProxyWith(t,
		"http-request cache-use responses", "http-response cache-store responses", "server one "+behind,
		"cache responses", "total-max-size 4", "process-vary "+processVary,
	)
}

func TestCaches_GiveACustomersResponseToNobodyElse(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	var served atomic.Int64
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Cache-Control"] = r.URL.Query()["cache"]
		w.Header()["Vary"] = r.URL.Query()["vary"]
		fmt.Fprintf(w, "response %d for %s", served.Add(1), r.Header.Get("X-Volcano-Project-Id")) //nolint:gosec // no browser reads it
	}))
	t.Cleanup(api.Close)

	const routes = "routes: {/public: {auth: off}, /rest: {auth: required, key_header: apikey}}"
	g := start(t, settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", routes)})

	for name, startCache := range caches {
		t.Run(name, func(t *testing.T) {
			cache := &gateway{public: "http://" + startCache(t, strings.TrimPrefix(g.public, "http://")), traffic: g.traffic}
			visitor := cache.clientWith(t, "")
			testkit.Eventually(t, "the cache keeps a public response", func() bool {
				first := visitor.do(get("/public?cache=max-age%3D60"))
				return first.status == http.StatusOK && visitor.do(first.request).body == first.body
			})

			for _, c := range []struct{ header, prefix, target string }{
				{"Apikey", "", "/rest?cache=max-age%3D60"},
				{"Apikey", "", "/rest?cache=max-age%3D60&vary=Accept-Encoding&vary=Referer"},
				{authorization, "Bearer ", "/rest?cache=private,max-age%3D60"}, // as the manual advises
			} {
				for _, project := range []uuid.UUID{uuid.New(), uuid.New()} {
					got := visitor.do(get(c.target).with(c.header, c.prefix+g.client(t, project).credential))
					if !strings.HasSuffix(got.body, project.String()) {
						t.Errorf("%s with a key of %s in %s: got %q", c.target, project, c.header, got.body)
					}
				}

				if got := visitor.do(get(c.target)); got.status != http.StatusUnauthorized {
					t.Errorf("%s without a key: got %d %q, want 401", c.target, got.status, got.body)
				}
			}
		})
	}
}
