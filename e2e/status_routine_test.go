package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// hasNotice reports whether a notice of the given severity contains text.
func hasNotice(g *harness.Gateway, severity health.Severity, text string) bool {
	return strings.Contains(fmt.Sprint(g.Notices(severity)), text)
}

func TestStatus_DetectsFailingCrossOriginRequests(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()

	for name, c := range map[string]struct {
		preflight int // status of a preflight during the outage
		want      string
	}{
		"only preflights work": {http.StatusNoContent, "the only active project on GATEWAY_UPSTREAM, mostly because the API responded with 500"},
		"preflights fail too":  {http.StatusServiceUnavailable, "this affects anonymous callers of GATEWAY_UPSTREAM"},
	} {
		cases.Run(name, func(t *testing.T) {
			var isBroken atomic.Bool
			var served atomic.Int64
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Access-Control-Allow-Origin", "*")
				w.Header().Set("Access-Control-Allow-Headers", "Authorization")
				w.Header().Set("Access-Control-Max-Age", "0") // so each request has a preflight
				switch isPreflight := r.Method == http.MethodOptions; {
				case isBroken.Load() && isPreflight:
					w.WriteHeader(c.preflight)
				case isBroken.Load():
					w.WriteHeader(http.StatusInternalServerError)
				case !isPreflight:
					served.Add(1)
				}
			}))
			t.Cleanup(api.Close)

			g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_PROXY_PREFLIGHT": "forward"})
			key := g.Mint(t, auth.Grant{Kind: auth.AuthUser, Project: uuid.New(), UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)})
			site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `<!doctype html><script>setInterval(() => fetch(%q, {headers: {Authorization: "Bearer %s"}}).catch(() => {}), 500)</script>`,
					g.URL+"/orders", key)
			}))
			t.Cleanup(site.Close)

			openTab(t).do(chromedp.Navigate(site.URL))
			testkit.Eventually(t, "the page is served", func() bool { return served.Load() >= 40 })
			if critical := g.Notices(health.Critical); len(critical) > 0 {
				t.Fatalf("while the page is served: got %+v, want nothing critical", critical)
			}

			isBroken.Store(true)
			began := time.Now()
			untilAlarm(t, "status is critical", func() bool { return hasNotice(g, health.Critical, c.want) })
			t.Logf("critical after %.0f s", time.Since(began).Seconds())
		})
	}
}

func TestStatus_RoutineEventsLeaveNoCriticalNotice(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	redis := harness.StartRedis(t)
	first := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":    redis.URL(),
		"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
	})
	second := harness.Start(t, first.Settings)
	projects := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}

	// serve sends each customer's requests for the duration d and expects no critical notices.
	serve := func(during string, d time.Duration, gateways ...*harness.Gateway) {
		t.Helper()
		for began := time.Now(); time.Since(began) < d; time.Sleep(time.Second) {
			for _, g := range gateways {
				for _, project := range projects {
					g.Client(t, project).Do(harness.Get("/page"))
				}
			}
			if critical := first.Notices(health.Critical); len(critical) > 0 {
				t.Fatalf("%s: got %+v, want nothing critical", during, critical)
			}
		}
	}

	serve("at the start", 5*time.Second, first, second)
	for _, g := range []*harness.Gateway{first, second} {
		g.Stop()
		g.Run()
		serve("during a rolling restart", 10*time.Second, first, second)
	}

	// Backdate the killed gateway's last report instead of waiting for minutes.
	second.Kill()
	ageReports := func(by time.Duration) {
		const list = "{audit}{lists}:gateways"
		client := redis.Client(t)
		for field, value := range client.HGetAll(t.Context(), list).Val() {
			var row map[string]any
			if json.Unmarshal([]byte(value), &row) == nil && strings.HasSuffix(fmt.Sprint(row["name"]), fmt.Sprint("-", second.Process.PID)) {
				row["reported_at"] = time.Now().Add(-by)
				aged, _ := json.Marshal(row)
				client.HSet(t.Context(), list, field, aged)
			}
		}
	}

	ageReports(2 * time.Minute)
	if !hasNotice(first, health.Critical, "has stopped reporting") {
		t.Errorf("two minutes after a gateway was killed: got %+v, want it to be critical", first.Notices(health.Critical))
	}
	ageReports(6 * time.Minute)
	if !hasNotice(first, health.Warning, "has stopped reporting") {
		t.Errorf("six minutes after a gateway was killed: got the warnings %+v, want one about it", first.Notices(health.Warning))
	}

	serve("after a gateway was killed", 10*time.Second, first)
	serve("without traffic", 80*time.Second)
}

func TestStatus_PrintsOneNoticeForOneOutage(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	database := pgtest.Start(t)
	g, _ := fixture.StartShopGateway(t, harness.Settings{
		"GATEWAY_STORE":         database.URL(),
		"GATEWAY_REGISTRY":      database.URL(),
		"GATEWAY_STORE_TIMEOUT": "2s",
	})
	customer := g.Client(t, uuid.MustParse(g.Settings["GATEWAY_REGISTRY_MANAGERS"]))

	database.Kill()
	testkit.Eventually(t, "the registry, usage and the audit history all report the outage", func() bool {
		customer.Read("key")
		time.Sleep(time.Second)
		_, body := g.AdminGet("/readyz")
		return fixture.ContainsAll(body, []string{"the registry can't be read", "usage can't be written", "the audit history can't be written"})
	})

	r := harness.Call(t, nil, "", "status", "--admin", g.AdminURL)
	parts := []string{"critical  The store is unavailable", "the registry, usage, the audit history", "Meanwhile:", "docs/outages.md#when-the-store-is-down"}
	notices, _, hasHint := strings.Cut(r.Stdout, "To see which endpoints")
	if r.Code != 1 || strings.Count(notices, "\n") != 5 || strings.Contains(notices, "?") || !fixture.ContainsAll(notices, parts) || !hasHint {
		t.Errorf("gateway status without its database: got %+v; want the exit code 1, one title and four lines with %q, and the hint", r, parts)
	}
	t.Log(r.Stdout)
	g.Kill() // a graceful stop would wait for the store
}
