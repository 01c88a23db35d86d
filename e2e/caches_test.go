package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// caches holds functions that start a caching proxy in front of a gateway and return its address.
var caches = map[string]func(t *testing.T, behind string) string{
	"haproxy":                   func(t *testing.T, behind string) string { return startCachingHAProxy(t, behind, "off") },
	"haproxy with process-vary": func(t *testing.T, behind string) string { return startCachingHAProxy(t, behind, "on") },
	"nginx": func(t *testing.T, behind string) string {
		location := fmt.Sprintf("location / { proxy_pass http://%s; proxy_cache responses; }", behind)
		return fixture.StartNginx(t, location, "proxy_cache_path cache keys_zone=responses:1m;").Address
	},
}

func startCachingHAProxy(t *testing.T, behind, processVary string) string {
	return startHAProxyWith(t,
		"http-request cache-use responses", "http-response cache-store responses", "server one "+behind,
		"cache responses", "total-max-size 4", "process-vary "+processVary,
	)
}

func TestCaches_DoNotShareResponsesBetweenCustomers(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	var served atomic.Int64
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Cache-Control"] = r.URL.Query()["cache"]
		w.Header()["Vary"] = r.URL.Query()["vary"]
		fmt.Fprintf(w, "response %d for %s", served.Add(1), r.Header.Get("X-Volcano-Project-Id")) //nolint:gosec // no browser reads it
	}))
	t.Cleanup(api.Close)

	const routes = "routes: {/public: {auth: off}, /maybe: {auth: optional}, /rest: {auth: required, key_header: apikey}}"
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", routes)})

	for name, startCache := range caches {
		t.Run(name, func(t *testing.T) {
			cache := g.Via("http://" + startCache(t, strings.TrimPrefix(g.URL, "http://")))
			visitor := cache.ClientWith(t, "")
			testkit.Eventually(t, "the cache keeps a public response", func() bool {
				first := visitor.Do(harness.Get("/public?cache=max-age%3D60"))
				return first.Status == http.StatusOK && visitor.Do(first.Request).Body == first.Body
			})

			anonymous := visitor.Do(harness.Get("/maybe?cache=max-age%3D60"))
			customer := uuid.New()
			if got := cache.ClientWith(t, g.Client(t, customer).Credential).Do(harness.Get("/maybe?cache=max-age%3D60")); !strings.HasSuffix(got.Body, customer.String()) {
				t.Errorf("with a key, after an anonymous request got %q: got %q, want project %s's response", anonymous.Body, got.Body, customer)
			}

			for _, c := range []struct{ header, prefix, target string }{
				{"Apikey", "", "/rest?cache=max-age%3D60"},
				{"Apikey", "", "/rest?cache=max-age%3D60&vary=Accept-Encoding&vary=Referer"},
				{harness.AuthorizationHeader, "Bearer ", "/rest?cache=max-age%3D60"},
			} {
				for _, project := range []uuid.UUID{uuid.New(), uuid.New()} {
					got := visitor.Do(harness.Get(c.target).With(c.header, c.prefix+g.Client(t, project).Credential))
					if !strings.HasSuffix(got.Body, project.String()) {
						t.Errorf("%s with project %s's key in %s: got %q, want that project's response", c.target, project, c.header, got.Body)
					}
				}

				if got := visitor.Do(harness.Get(c.target)); got.Status != http.StatusUnauthorized {
					t.Errorf("%s without a key: got %d %q, want 401", c.target, got.Status, got.Body)
				}
			}
		})
	}
}
