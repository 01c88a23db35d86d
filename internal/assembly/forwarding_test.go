package assembly_test

import (
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

// proxyFixture is a gateway in front of an API, with a client that uses the project's anon key.
type proxyFixture struct {
	*host
	url string
}

// newProxyFixture starts a gateway in front of api. PROJECT in the policy is replaced with the project's ID, and environ
// adds or overrides settings.
func newProxyFixture(t testing.TB, api http.HandlerFunc, policy string, environ map[string]string) proxyFixture {
	t.Helper()
	testkit.AvoidMidnight(time.Minute)

	upstream := httptest.NewServer(api)
	t.Cleanup(upstream.Close)

	h := &host{t: t, project: uuid.New(), audit: &testkit.Log{}}
	all := map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_PROXY_AUTH": "optional",
		"GATEWAY_POLICY_FILE": writePolicy(t, strings.ReplaceAll(policy, "PROJECT", h.project.String())),
	}
	maps.Copy(all, environ)
	settings, err := configs.Load(all)
	must(t, err)

	h.Gateway = open(t, gateway.Config{Store: newStore(t), Settings: &settings, AuditLog: h.audit, Logger: slog.New(slog.DiscardHandler)})
	h.key, err = auth.Mint([]byte(secret), auth.Grant{Kind: auth.Guest, Project: h.project, IssuedAt: time.Now(), ExpiresAt: time.Now().Add(time.Hour)})
	must(t, err)
	return proxyFixture{h, serveGateway(t, h.Gateway)}
}

// want sends a GET request and checks its outcome, as returned by requestOutcome.
func (s proxyFixture) want(outcome, path string, headers ...string) {
	s.t.Helper()
	if got := requestOutcome(s.t, "GET", s.url+path, append(headers, "Authorization", "Bearer "+s.key)); got != outcome {
		s.t.Errorf("%s: got %s, want %s", path, got, outcome)
	}
}

func serveContent(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "content") }

func TestBillable_UnbilledRouteCountsOnlyTowardRateLimit(t *testing.T) {
	t.Parallel()
	testkit.InOneMinute(t, testUnbilledRouteCountsOnlyTowardRateLimit)
}

func testUnbilledRouteCountsOnlyTowardRateLimit(t testing.TB) {
	const routes = "routes: {/pay: {billable: false}, /free: {billable: false, strip_prefix: true}}\n"
	for _, limit := range []string{"requests_per_day", "requests_per_month"} {
		s := newProxyFixture(t, serveContent, routes+"unlisted_projects: allow\nprojects: {PROJECT: {name: shop, requests_per_minute: 3, "+limit+": 1}}", nil)
		s.want("in", "/pay")
		s.want("in", "/orders")
		s.want("429", "/orders")
		s.want("400", "/pay/../orders")
		s.want("400", "/free/orders")
		s.want("in", "/pay")
		s.want("429", "/pay")

		s.wantUsage("", `{PROJECT,"requests":1,"failed":0,"limited":2,"lock_requests":0,"lock_limited":0,"limits_hit":{`+
			map[string]string{
				"requests_per_day":   `"requests_per_day":1,"requests_per_minute":1`,
				"requests_per_month": `"requests_per_minute":1,"requests_per_month":1`,
			}[limit]+`},"credits":0}`)
	}
}

func TestTrustedHeaders_MinusPrefixMarksHeaderUntrusted(t *testing.T) {
	t.Parallel()
	testkit.InOneMinute(t, testMinusPrefixMarksHeaderUntrusted)
}

func testMinusPrefixMarksHeaderUntrusted(t testing.TB) {
	api := func(w http.ResponseWriter, r *http.Request) {
		got := r.Header.Get("X-Forwarded-For") + " " + r.Header.Get("X-Forwarded-Proto") + " " + r.Header.Get("X-Forwarded-Host")
		if !strings.HasPrefix(got, "127.0.0.1 http 127.0.0.1:") {
			t.Errorf("the API got the X-Forwarded-For, -Proto and -Host values %s, want those of the direct connection", got)
		}
		serveContent(w, r)
	}
	s := newProxyFixture(t, api, "default: {caller_requests_per_minute: 1}", map[string]string{
		"GATEWAY_TRUSTED_PROXIES": "127.0.0.1", "GATEWAY_TRUSTED_HEADERS": "X-Real-IP,-X-Forwarded-For,-x-forwarded-proto,-X-Forwarded-Host",
	})

	s.want("in", "/", "X-Forwarded-For", "203.0.113.1", "X-Forwarded-Proto", "https", "X-Forwarded-Host", "forged.test")
	s.want("429", "/", "X-Forwarded-For", "203.0.113.2")
	testkit.Eventually(t, "the audit log has the proxy's address", func() bool { return s.audit.Count(`"client":"127.0.0.1"`) == 2 })
}
