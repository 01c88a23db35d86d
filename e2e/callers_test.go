package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

func TestCallerLimit_FloodSparesOtherUsers(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	shared := settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", "default: {requests_per_minute: 30, caller_requests_per_minute: 5}"),
	}
	project, gateways := uuid.New(), []*gateway{start(t, shared), start(t, shared)}
	user := func(g *gateway, id string) *client {
		return g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.AuthUser, Project: project, UserID: id, ExpiresAt: time.Now().Add(time.Hour)}))
	}
	flooder := []*client{user(gateways[0], "flooder"), user(gateways[1], "flooder")}
	sent := map[int]int{} // by minute
	for i := range 100 {
		r := flooder[i%2].do(get("/orders"))
		minute := r.number("X-RateLimit-Reset")
		if sent[minute]++; sent[minute] > 5 {
			r.want(http.StatusTooManyRequests, "rate_limited")
		} else if r.status != http.StatusOK {
			t.Fatalf("request %d of the minute: %v", sent[minute], r)
		}
		if i%5 != 0 {
			continue
		}
		if r := user(gateways[i%2], uuid.NewString()).do(get("/orders")); r.status != http.StatusOK {
			t.Fatalf("another user: %v", r)
		}
	}
}

func TestCallerDay_IsSharedAndSparesOthers(t *testing.T) {
	t.Parallel()
	eachStoreURL(t, func(t *testing.T, url string) {
		shared := settings{
			"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": url, "GATEWAY_UPSTREAM": publish(t, http.StatusOK, "a page"),
			"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", "default: {caller_requests_per_day: 5}\nroutes: {/pay: {billable: false}}"),
		}
		project := uuid.New()
		gateways := []*gateway{start(t, shared)}
		if isShared := !strings.HasPrefix(url, "bolt:"); isShared {
			gateways = append(gateways, start(t, shared))
		}
		visitor := func(i int) *client {
			g := gateways[i%len(gateways)]
			return g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.Anon, Project: project}))
		}

		sent := map[int]int{} // by the end of the day
		for i := range 12 {
			r := visitor(i).do(get("/orders"))
			midnight := r.quota().reset
			sent[midnight]++
			if sent[midnight] > 5 {
				r.want(http.StatusTooManyRequests, "rate_limited").mentions("all 5 requests for this day")
			} else if r.status != http.StatusOK || r.quota().remaining != 5-sent[midnight] || midnight%86400 != 0 {
				t.Fatalf("request %d of the day: %v with %+v", sent[midnight], r, r.quota())
			}
		}

		service := gateways[0].client(t, project)
		for name, r := range map[string]response{"the page to pay": visitor(0).do(get("/pay")), "the service key": service.do(get("/orders"))} {
			if r.status != http.StatusOK {
				t.Errorf("%s: %v", name, r)
			}
		}
		service.acquire("key", uuid.New(), 60).granted(http.StatusCreated)
	})
}
