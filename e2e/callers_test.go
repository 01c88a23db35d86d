package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestCallerLimit_FloodDoesNotAffectOtherUsers(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {requests_per_minute: 30, caller_requests_per_minute: 5}"),
	}
	project, gateways := uuid.New(), []*harness.Gateway{harness.Start(t, shared), harness.Start(t, shared)}
	user := func(g *harness.Gateway, id string) *harness.Client {
		return g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.AuthUser, Project: project, UserID: id, ExpiresAt: time.Now().Add(time.Hour)}))
	}
	flooder := []*harness.Client{user(gateways[0], "flooder"), user(gateways[1], "flooder")}
	sent := map[int]int{} // by minute
	for i := range 100 {
		r := flooder[i%2].Do(harness.Get("/orders"))
		minute := r.Number("X-RateLimit-Reset")
		if sent[minute]++; sent[minute] > 5 {
			r.Want(http.StatusTooManyRequests, "rate_limited")
		} else if r.Status != http.StatusOK {
			t.Fatalf("request %d of the minute: got %v, want 200", sent[minute], r)
		}
		if i%5 != 0 {
			continue
		}
		if r := user(gateways[i%2], uuid.NewString()).Do(harness.Get("/orders")); r.Status != http.StatusOK {
			t.Fatalf("request from another user: got %v, want 200", r)
		}
	}
}

func TestCallerDailyLimit_IsSharedAcrossGatewaysAndAffectsOnlyThatCaller(t *testing.T) {
	t.Parallel()
	harness.EachStoreURL(t, func(t *testing.T, url string) {
		shared := harness.Settings{
			"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": url, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
			"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {caller_requests_per_day: 5}\nroutes: {/pay: {billable: false}}"),
			"GATEWAY_PROXY_AUTH":  "optional", // admits the visitors' anon key
		}
		project := uuid.New()
		gateways := []*harness.Gateway{harness.Start(t, shared)}
		if isShared := !strings.HasPrefix(url, "bolt:"); isShared {
			gateways = append(gateways, harness.Start(t, shared))
		}
		visitor := func(i int) *harness.Client {
			g := gateways[i%len(gateways)]
			return g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.Anon, Project: project}))
		}

		sent := map[int]int{} // by reset time (midnight)
		for i := range 12 {
			r := visitor(i).Do(harness.Get("/orders"))
			midnight := r.Quota().Reset
			sent[midnight]++
			if sent[midnight] > 5 {
				r.Want(http.StatusTooManyRequests, "rate_limited").Mentions("all 5 requests for today")
			} else if r.Status != http.StatusOK || r.Quota().Remaining != 5-sent[midnight] || midnight%86400 != 0 {
				t.Fatalf("request %d of the day: got %v with quota %+v, want 200, one less remaining, and a reset at midnight", sent[midnight], r, r.Quota())
			}
		}

		service := gateways[0].Client(t, project)
		for name, r := range map[string]harness.Response{
			"the page to pay": visitor(0).Do(harness.Get("/pay")),
			"the service key": service.Do(harness.Get("/orders")),
		} {
			if r.Status != http.StatusOK {
				t.Errorf("%s: got %v, want 200", name, r)
			}
		}
		service.Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)
	})
}
