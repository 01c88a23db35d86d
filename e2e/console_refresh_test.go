package e2e

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// point is a position in the viewport.
type point struct{ X, Y float64 }

func (b browser) centerOf(selector string) point {
	b.t.Helper()
	return evaluate[point](b, `(box => ({ X: box.x + box.width / 2, Y: box.y + box.height / 2 }))(document.querySelector('`+selector+`').getBoundingClientRect())`)
}

// mouse presses or releases the left mouse button.
func (b browser) mouse(at point, events ...input.DispatchMouseEventType) {
	b.t.Helper()
	for _, event := range events {
		b.do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
			params := input.DispatchMouseEventParams{Type: event, X: at.X, Y: at.Y, Button: input.MouseButtonLeft, ClickCount: 1}
			_, err := chromedp.Call(ctx, input.DispatchMouseEvent, params)
			return err
		}))
	}
}

const (
	mouseDown = input.DispatchMouseEventTypeMousePressed
	mouseUp   = input.DispatchMouseEventTypeMouseReleased
)

func (b browser) wantPauseNotice(want bool, when string) {
	b.t.Helper()
	if got := evaluate[bool](b, "document.body.innerText.includes('Updates are paused')"); got != want {
		b.t.Errorf("%s: the page says that it's paused = %t, want %t", when, got, want)
	}
}

// selectText selects an element's text and returns it.
func (b browser) selectText(selector string) string {
	b.t.Helper()
	return evaluate[string](b, "getSelection().selectAllChildren(document.querySelector('"+selector+"')); getSelection().toString()")
}

// wantSelectionKept refreshes the page and checks that the text is still selected.
func (b browser) wantSelectionKept(want string) {
	b.t.Helper()
	evaluate[any](b, "refresh()")
	if got := evaluate[string](b, "getSelection().toString()"); got != want || got == "" {
		b.t.Errorf("after a refresh, the selection is %q, want %q", got, want)
	}
}

func TestConsole_PausesOnlyThePartWithTheSelection(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL})
	c, _ := holdLock(t, g)
	b := openBrowser(t)
	b.open(g.AdminURL, "All is well", "report")
	selected := b.selectText(".locks .name a")

	api.Close()
	c.Do(harness.Get("/orders"))
	b.waitFor("was unreachable at the last attempt, at ")
	b.waitFor("Failed in ") // a tile
	if evaluate[bool](b, "document.body.innerText.includes('All is well')") {
		t.Error("while the API is unreachable, the page says that all is well")
	}
	b.wantSelectionKept(selected)
	b.wantPauseNotice(true, "with a lock's name selected")

	c.Acquire("invoices", uuid.New(), 3600).Want(http.StatusCreated, "")
	evaluate[any](b, "getSelection().empty()")
	b.waitFor("invoices")
	b.wantPauseNotice(false, "with nothing selected")
}

func TestConsole_UpdatesAProjectsPlanWithItsLimits(t *testing.T) {
	t.Parallel()
	project := uuid.NewString()
	onPlan := func(plan string) string {
		return "plans: {free: {requests_per_day: 5}, pro: {requests_per_day: 777}}\nunlisted_projects: deny\nprojects: {" + project + ": {plan: " + plan + "}}"
	}
	policy := harness.WriteFile(t, "policy.yaml", onPlan("free"))
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": policy})
	b := openBrowser(t)
	b.open(g.AdminURL+"/projects/"+project, "plan free")

	harness.Rewrite(t, policy, onPlan("pro"))
	g.Signal(syscall.SIGHUP)
	b.waitFor("777")
	if heading := evaluate[string](b, "document.querySelector('h1').innerText"); !strings.Contains(heading, "plan pro") {
		t.Errorf("the heading above the new limits is %q, want it to name the plan pro", heading)
	}
}

func TestConsole_ReplacesASelectedVerdict(t *testing.T) {
	t.Parallel()
	policy := harness.WriteFile(t, "policy.yaml", "{}")
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": policy})
	b := openBrowser(t)
	b.open(g.AdminURL, "All is well")

	b.wantSelectionKept(b.selectText(".notice.good b"))
	b.wantPauseNotice(false, "with a notice selected")

	harness.Rewrite(t, policy, "unknown: field")
	g.Signal(syscall.SIGHUP)
	b.waitFor("was refused")

	b.follow("#pause")
	b.wantPauseNotice(true, "after a click on Pause")
	if title := evaluate[string](b, "document.title"); !strings.HasPrefix(title, "Paused – Critical: ") {
		t.Errorf("the title is %q, want the pause and the critical notice", title)
	}
}

// holdLock acquires a lock and returns its holder's client and the path of its page.
func holdLock(t *testing.T, g *harness.Gateway) (c *harness.Client, path string) {
	project := uuid.New()
	c = g.Client(t, project)
	c.Acquire("report", uuid.New(), 3600).Want(http.StatusCreated, "")
	return c, "/projects/" + project.String() + "/locks/report"
}

func TestConsole_RefreshDoesNotSwallowAPress(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	_, path := holdLock(t, g)
	b := openBrowser(t)
	b.resize(desktopWidth, phoneHeight, "light")
	b.open(g.AdminURL+path, "Held by")

	button := b.centerOf(".card .danger")
	b.mouse(button, mouseDown)
	evaluate[any](b, "refresh()")
	b.mouse(button, mouseUp)
	if !evaluate[bool](b, "document.getElementById('free').matches(':popover-open')") {
		t.Error("after a refresh between the press and the release, the dialog is closed, want it open")
	}
}

func TestConsole_FreesOnceOnADoubleClick(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	c, path := holdLock(t, g)

	var submissions atomic.Int64
	admin, _ := url.Parse(g.AdminURL)
	slowLink := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(admin) },
		ModifyResponse: func(r *http.Response) error {
			if r.Request.Method == http.MethodPost {
				submissions.Add(1)
				time.Sleep(time.Second)
			}
			return nil
		},
	})
	t.Cleanup(slowLink.Close)

	b := openBrowser(t)
	b.open(slowLink.URL+path, "Held by")
	b.follow(".card .danger")
	b.do(chromedp.SendKeys("#credential", c.Credential))

	// The page has to send the second click itself, because Chromium defers commands during a navigation.
	evaluate[any](b, `{
		const button = document.querySelector('#free .danger')
		button.click()
		setTimeout(() => button.click(), 300)
	}`)
	b.do(chromedp.WaitVisible("main > .notice"))
	b.wantText("The lease was freed", "This lock is free")
	if got := submissions.Load(); got != 1 {
		t.Errorf("a double click submitted the form %d times, want once", got)
	}
}

func TestConsole_ReloadsTheLockAfterAWrongKey(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	_, path := holdLock(t, g)
	b := openTab(t) // the refusal is logged to the browser's console
	b.open(g.AdminURL+path, "Held by")
	b.follow(".card .danger")
	b.do(chromedp.SendKeys("#credential", "sk-wrong"), chromedp.Click("#free .danger"), chromedp.WaitVisible("main > .notice.bad"))

	testkit.Eventually(t, "the address is the lock's", func() bool { return evaluate[string](b, "location.pathname") == path })
	b.do(chromedp.Reload())
	b.wantText("Held by")
	if evaluate[bool](b, "document.querySelector('main > .notice.bad') !== null") {
		t.Error("after a reload, the page shows the refusal again, want only the lock")
	}
}
