package e2e

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

var screenshots = flag.Bool("screenshots", false, "run TestConsoleScreenshots, which replaces those in docs/images/")

// TestConsoleScreenshots takes the screenshots in the documentation. It runs for a minute because it has to generate
// activity first.
func TestConsoleScreenshots(t *testing.T) {
	if !*screenshots {
		t.Skip("only with -screenshots")
	}
	billing, search := uuid.MustParse("6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"), uuid.MustParse("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) }))
	t.Cleanup(api.Close)
	store := harness.StartRedis(t).URL()
	busyHour := inventUsage(t, store, 63*24, billing, search)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", `plans:
  pro: {requests_per_minute: 60, requests_per_month: 750000}
unlisted_projects: allow
projects:
  `+billing.String()+`:
    name: billing
    plan: pro
  `+search.String()+`: {name: search, locks_per_minute: 60}
routes:
  /: {auth: required}
  /health: {auth: "off"}
  /admin: {auth: {roles: [service_role], permissions: [admin]}}
`)})
	worker := func(project uuid.UUID, id string) *harness.Client {
		return g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id}))
	}
	cron, web, indexer := worker(billing, "key_cron"), worker(billing, "key_web"), worker(search, "key_indexer")
	take := func(c *harness.Client, lock, holder string, ttl int) uuid.UUID {
		token := uuid.New()
		c.Do(harness.Acquire(lock, token, ttl).With(harness.HolderHeader, holder))
		return token
	}
	failJob(t, cron, "send-invoices")
	take(web, "import:customers", "importer-7 pid 91", 5400)
	index := take(indexer, "reindex", "search-2 pid 77 reindex.py", 30)
	b := openBrowser(t) // now, because starting it takes a while
	first := take(cron, "nightly-report", "cron-1 pid 4711 report.sh", 15)
	elsewhere, retried := harness.Start(t, g.Settings).ClientWith(t, cron.Credential), uuid.NewString()
	for second := range 50 {
		switch {
		case second < 20 && second%5 == 4:
			cron.Renew("nightly-report", first, 15)
		case second == 20:
			next := uuid.New()
			retry := harness.Acquire("nightly-report", next, 30).With(harness.HolderHeader, "cron-2 pid 1822 report.sh").With(harness.RequestIDHeader, retried)
			cron.Do(retry)
			elsewhere.Release("nightly-report", first)
			elsewhere.Do(retry)
			first = next
		case second > 20 && second%10 == 0:
			cron.Renew("nightly-report", first, 30)
		}
		if second == 12 {
			take(web, "migrate:2026-12", "deploy-1 pid 310 migrate", 60) // is never renewed
		}
		if second%4 == 1 {
			take(web, "nightly-report", "web-3", 30)
		}
		if second%10 == 9 {
			indexer.Renew("reindex", index, 30)
		}
		time.Sleep(time.Second) // spread the activity over time for the screenshots
	}
	cron.Renew("nightly-report", first, 30)
	for _, holder := range []string{"cron-3 pid 207 report.sh", "cron-1 pid 4790 report.sh"} {
		waiting := harness.Acquire("nightly-report", uuid.New(), 30).With(harness.HolderHeader, holder)
		cron.Do(waiting.With("Prefer", "wait=1")) // this refusal records the waiter's name in the history
		go func() { _, _ = cron.Send(waiting.With("Prefer", "wait=20")) }()
	}
	time.Sleep(time.Second)
	for order := range 21 {
		indexer.Do(harness.Get(fmt.Sprintf("/v2/orders/%d/invoice", 1000+order)))
	}
	indexer.Do(harness.Get("/v2/search"))
	take(cron, "backup.done", "cron-1 pid 4702 backup.sh", 72_000)
	project := "/projects/" + billing.String()
	b.take("../docs/images/console-lock.png", g.AdminURL+project+"/locks/nightly-report", 1280, 870, "light")
	b.take("../docs/images/console.png", g.AdminURL, 1280, 1060, "light")
	b.take("../docs/images/console-project.png", g.AdminURL+project+"?period="+busyHour.Format("2006-01-02T15"), 1280, 1292, "light")
	b.take("../docs/images/console-phone.png", g.AdminURL, 390, 844, "dark")

	store = harness.StartRedis(t).URL()
	fixture.InventTraffic(t, store, 9000, madeUpWithStreams, billing, search) // the page reads that many even on a busy machine
	g = harness.Start(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_FORWARDED": "all"})
	b.take("../docs/images/console-traffic.png", g.AdminURL+"/traffic", 1280, 1110, "light")

	takeRejectedRequest(t, b, billing)
}

// takeRejectedRequest takes the README's picture of a request that got 429.
func takeRejectedRequest(t *testing.T, b browser, project uuid.UUID) {
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	policy := harness.WriteFile(t, "policy.yaml", "unlisted_projects: allow\nprojects:\n  "+project.String()+":\n    name: billing\n    requests_per_minute: 2\n")
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": policy})
	web := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_web"}))

	for range 5 { // enough even if a new minute begins
		id := uuid.NewString()
		if web.Do(harness.Get("/orders").With(harness.RequestIDHeader, id)).Status == http.StatusTooManyRequests {
			b.take("../docs/images/console-request.png", g.AdminURL+"/requests/"+id, 1280, 642, "light")
			return
		}
	}
	t.Fatal("none of five requests got 429, with a limit of two")
}

// inventUsage writes synthetic usage for the given number of past hours. It returns the hour in which one user exhausted the
// first project's quota.
func inventUsage(t *testing.T, redisURL string, hours int, projects ...uuid.UUID) (busyHour time.Time) {
	rows := history.UsageAndListsOf(historytest.Open(t, redisstore.Config{URL: redisURL}, audit.Retention{}))
	// With the store's lists, this meter would record that counting began just now.
	m := meter.Start(meter.Config{Storage: rows.Usage, Lists: lists.InMemory(), SpaceLimits: rows.UsageSpace})
	defer m.Close(t.Context())
	add := func(n int, r meter.Request) {
		for range n {
			m.Add(r)
		}
	}
	user := func(id string) meter.Caller { return meter.Caller{Kind: "user", ID: id} }
	random, now := rand.New(rand.NewPCG(1, 2)), time.Now().UTC().Truncate(time.Hour)
	for ago := hours; ago >= 0; ago-- {
		hour := now.Add(-time.Duration(ago) * time.Hour)
		load := (1.2 - math.Cos(float64(hour.Hour()-2)/24*2*math.Pi)) * (0.8 + 0.4*random.Float64()) * (1 - float64(ago)/2000)
		for i, project := range projects {
			for rank, id := range []string{"user-1841", "user-77", "user-302"} {
				add(int(load*500)/(1+i)/(1+rank), meter.Request{Time: hour, Project: project, Caller: user(id), Outcome: meter.Admitted})
			}
			add(random.IntN(30)/27*12, meter.Request{Time: hour, Project: project, Caller: user("user-77"), Outcome: meter.Failed})
			add(120, meter.Request{Time: hour, Project: project, Caller: meter.Caller{Kind: "key", ID: "key_cron"}, Outcome: meter.LockPermitted})
		}
		if ago == 1 {
			busyHour = hour
			for id, requests := range map[string]int{"user-5120": 1900, "user-1841": 240} {
				add(requests, meter.Request{Time: hour, Project: projects[0], Caller: user(id), Outcome: meter.Admitted})
				add(requests/3, meter.Request{Time: hour, Project: projects[0], Caller: user(id), Outcome: meter.Refused, Limit: meter.PerMinute})
			}
		}
		if err := m.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return busyHour
}

// take opens a page and saves a screenshot.
func (b browser) take(file, url string, width, height int64, colors string) {
	b.t.Helper()
	b.resize(width, height, colors)
	b.do(chromedp.Navigate(url))
	b.save(file, chromedp.CaptureScreenshot())
}

// resize sets the viewport size and the preferred color scheme, light or dark.
func (b browser) resize(width, height int64, colors string) {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(width, height), chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: colors}},
		})
		return err
	}))
}

func (b browser) save(file string, screenshot chromedp.Action[[]byte]) {
	b.t.Helper()
	png, err := chromedp.Run(b.ctx, screenshot)
	if err == nil {
		err = os.WriteFile(file, png, 0o644) //nolint:gosec // part of the documentation
	}
	if err != nil {
		b.t.Fatal(err)
	}
}
