package e2e

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

var consolePagesDir = flag.String("pages", "", "`directory` in which TestConsole_IsAccessible saves a screenshot of each page")

const (
	desktopWidth = 1280
	phoneWidth   = 390
	narrowWidth  = 320 // WCAG requires pages to fit this width
	phoneHeight  = 844
)

// evaluate returns the value of a JavaScript expression, or of the promise that it returns.
func evaluate[T any](b browser, expression string) T {
	b.t.Helper()
	value, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatal(err)
	}
	return value
}

// press presses a key and checks which element has the focus afterward.
func (b browser) press(key, wantFocus string) {
	b.t.Helper()
	b.do(chromedp.KeyEvent(key))
	b.wantFocus(wantFocus)
}

func (b browser) wantFocus(selector string) {
	b.t.Helper()
	if !evaluate[bool](b, fmt.Sprintf("document.activeElement.matches(%q)", selector)) {
		b.t.Fatalf("the focus is on %.200s, want %s", evaluate[string](b, "document.activeElement.outerHTML"), selector)
	}
}

func TestConsole_WorksWithAKeyboard(t *testing.T) {
	t.Parallel()
	store, project := harness.StartRedis(t).URL(), uuid.New()
	inventUsage(t, store, 4, project)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "20s", "GATEWAY_REDIS_RECOVERY": "0"})
	b := openBrowser(t)
	b.open(g.AdminURL+"/projects/"+project.String(), "By hour")

	b.press(kb.Tab, ".skip")
	b.press(kb.Enter, "main")
	b.press(kb.Tab, ".crumb a")
	b.press(kb.Tab, "h1 a:first-child")
	b.press(kb.Tab, "h1 a:last-child")
	b.press(kb.Tab, ".summary a")
	b.press(kb.Tab, ".panel h2 a")

	const hours, days = ".panel:first-child .chart ", ".panel:last-child .chart "
	b.press(kb.Tab, hours+"svg:nth-last-child(1 of :has(a)) > a")
	b.press(kb.Home, hours+"svg:nth-child(1 of :has(a)) > a")
	b.press(kb.ArrowRight, hours+"svg:nth-child(2 of :has(a)) > a")
	evaluate[any](b, "refresh()")
	b.wantFocus(hours + "svg:nth-child(2 of :has(a)) > a")
	b.press(kb.Tab, days+"a")
	b.do(chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible("#callers a"))
}

func TestConsole_LeavesSpaceBelowTheNoticesOnAPhone(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	c := g.Client(t, uuid.New())
	for i := range 6 {
		failJob(t, c, fmt.Sprint("export-of-all-invoices-and-credit-notes-", i))
	}
	testkit.Eventually(t, "the overview lists the failed jobs", func() bool {
		_, page := g.AdminGet("/")
		return strings.Count(page, "has failed") == 6
	})

	b := openBrowser(t)
	b.resize(phoneWidth, phoneHeight, "light")
	b.open(g.AdminURL, "notes-0")
	if bottom := evaluate[float64](b, "document.querySelector('.tiles li').getBoundingClientRect().bottom"); bottom > phoneHeight*3/4 {
		t.Errorf("the first tile ends %.0f pixels from the top, want it in the top three quarters of the screen", bottom)
	}

	b.follow(".unfold")
	evaluate[any](b, "refresh()")
	b.wantText("notes-5", "It has never succeeded")
}

// failJob reports a failed run of a job.
func failJob(t *testing.T, c *harness.Client, name string) {
	t.Helper()
	token := uuid.New()
	failure := "failed; overdue=86400; started=" + time.Now().UTC().Format(time.RFC3339)
	c.Do(harness.Acquire(name, token, 60).With(fixture.JobHeader, "start; overdue=86400").With(harness.HolderHeader, "cron-1")).
		Want(http.StatusCreated, "")
	c.Do(harness.Release(name, token).With(fixture.JobHeader, failure).With(harness.HolderHeader, "cron-1")).Want(http.StatusNoContent, "")
}

// TestConsole_IsAccessible runs axe-core on every page, at desktop and phone widths, in light and dark mode. It also
// checks that each page fits the narrowest screens.
func TestConsole_IsAccessible(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	admin, project, requestID := startTroubledGateway(t)
	data := t.TempDir()
	dev := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""})
	runDev(t, dev, data)
	devAdmin := devConsole(dev)
	axe := harness.ReadFile(t, "testdata/express/node_modules/axe-core/axe.min.js")

	for _, page := range []struct{ name, url, text, script string }{
		{name: "overview", url: admin, text: "billing has hit"},
		{name: "empty", url: devAdmin, text: "Acquire your first lock"},
		{name: "start", url: devAdmin + "/start", text: "Acquire your first lock"},
		{name: "traffic", url: admin + "/traffic?since=1h&plan=pro", text: "/v2/search", script: "document.querySelector('details').open = true"},
		{name: "limit", url: admin + "/traffic?since=1h&try=requests_per_minute&per_minute=5", text: "would have refused"},
		{name: "projects", url: admin + "/projects", text: "suspended"},
		{name: "project", url: project, text: "was hit"},
		{name: "locks", url: admin + "/held", text: "nightly-report"},
		{name: "search", url: admin + "/?q=i", text: "key_billing"},
		{name: "no match", url: admin + "/?q=req_81", text: "No match found"},
		{name: "lock", url: project + "/locks/nightly-report", text: "Held by"},
		{name: "free", url: project + "/locks/nightly-report", text: "Held by", script: "document.getElementById('free').showPopover()"},
		{name: "jobs", url: admin + "/scheduled", text: "invoices"},
		{name: "job", url: project + "/jobs/invoices", text: "Latest runs"},
		{name: "routes", url: admin + "/routes", text: "/admin"},
		{name: "gateways", url: admin + "/status", text: "Last report"},
		{name: "audit", url: admin + "/requests?project=billing", text: "gateway audit"},
		{name: "request", url: admin + "/requests/" + requestID, text: "Fencing token"},
		{name: "slots", url: project + "/locks/build", text: "held slot"},
		{name: "unknown", url: admin + "/projects/" + uuid.NewString(), text: "Nothing is known"},
		{name: "problem", url: admin + "/projects/none", text: "No such project"},
	} {
		t.Run(page.name, func(t *testing.T) {
			b := openTab(t)
			b.resize(desktopWidth, phoneHeight, "light")
			b.open(page.url, page.text)
			evaluate[any](b, axe+"\npaused = true\n"+page.script)

			for _, width := range []int64{desktopWidth, phoneWidth} {
				for _, colors := range []string{"light", "dark"} {
					b.resize(width, phoneHeight, colors)
					b.wantAccessible(fmt.Sprintf("%s-%d-%s", page.name, width, colors))
				}
			}
			b.resize(narrowWidth, phoneHeight, "light")
			b.wantFits(fmt.Sprintf("%s-%d", page.name, narrowWidth))
		})
	}
}

// wantAccessible checks the page as currently displayed. axe-core must already be loaded.
func (b browser) wantAccessible(view string) {
	b.t.Helper()
	const findViolations = `axe.run({ resultTypes: ['violations'] }).then(({ violations }) =>
		violations.map(v => v.impact + ' ' + v.id + ' at ' + v.nodes.map(node => node.target).join(', ')))`
	for _, violation := range evaluate[[]string](b, findViolations) {
		b.t.Errorf("%s: %s", view, violation)
	}
	b.wantFits(view)
}

// wantFits checks that the page doesn't scroll sideways.
func (b browser) wantFits(view string) {
	b.t.Helper()
	if evaluate[bool](b, "document.documentElement.scrollWidth > document.documentElement.clientWidth") {
		b.t.Errorf("%s is wider than the screen", view)
	}
	if *consolePagesDir != "" {
		b.save(filepath.Join(*consolePagesDir, view+".png"), chromedp.FullScreenshot(100))
	}
}

// startTroubledGateway starts a gateway that has something to show on every page. It returns the console's URL, the URL
// of a project's page, and a request ID.
func startTroubledGateway(t *testing.T) (adminURL, projectURL, requestID string) {
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	store, billing, former := harness.StartRedis(t).URL(), uuid.New(), uuid.New()
	inventUsage(t, store, 60, billing, former)
	fixture.InventTraffic(t, store, 300, madeUpWithStreams, billing, former)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "20s", "GATEWAY_REDIS_RECOVERY": "0", "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", `plans:
  free: {requests_per_minute: 60, requests_per_month: 2000}
  pro: {requests_per_minute: 600, requests_per_month: 600000}
unlisted_projects: allow
projects:
  `+billing.String()+`:
    name: billing
    plan: free
    requests_per_month: 1500
    revoked_keys: [key_intern]
  `+former.String()+`: {name: former-customer, suspended: true}
routes:
  /: {auth: required}
  /health: {auth: "off"}
  /admin: {auth: {roles: [service_role], permissions: [admin]}}
`)})

	c := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: billing, KeyID: "key_billing"}))
	ada := auth.Grant{Kind: auth.AuthUser, Project: billing, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)}
	g.ClientWith(t, g.Mint(t, ada)).OverQuota(harness.Get("/orders")) // axe-core checks a link only if it's shorter than the text beside it
	failJob(t, c, "invoices")
	failJob(t, c, "reminders")
	c.Do(harness.Acquire("backup.done", uuid.New(), 3600).With(harness.HolderHeader, "cron-1 pid 4702 backup.sh"))
	c.Do(harness.AcquireSlot("build", uuid.New(), 2).With(harness.HolderHeader, "builder-1"))
	held := c.Do(harness.Acquire("nightly-report", uuid.New(), 3600).With(harness.HolderHeader, "cron-1 pid 4711 report.sh"))
	refused := c.Do(harness.Acquire("nightly-report", uuid.New(), 60).With(harness.HolderHeader, "cron-2"))

	testkit.Eventually(t, "the requests appear in the history", func() bool {
		_, events := g.AdminGet("/audit?project=billing")
		return strings.Contains(events, refused.Header.Get(harness.RequestIDHeader))
	})
	return g.AdminURL, g.AdminURL + "/projects/" + billing.String(), held.Header.Get(harness.RequestIDHeader)
}
