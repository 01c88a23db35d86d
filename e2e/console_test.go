package e2e

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// browser is a Chromium tab.
type browser struct {
	t        *testing.T
	ctx      context.Context
	closeTab func()
}

// openTab opens a tab that is closed when the test ends. It shares no cookies, passwords or cache with other tabs.
func openTab(t *testing.T) browser {
	t.Helper()
	shared, err := chromium()
	if err != nil {
		t.Fatalf("starting Chromium: %v", err)
	}
	limited, cancel := context.WithTimeout(shared, 5*harness.MaxWait)
	t.Cleanup(cancel)
	ctx, closeTab := chromedp.NewContext(limited, chromedp.WithNewBrowserContext())
	t.Cleanup(closeTab)
	b := browser{t, ctx, closeTab}
	b.do(chromedp.Navigate("about:blank")) // creates the tab
	return b
}

// openBrowser is like openTab, but fails the test if anything is logged to the browser's console.
func openBrowser(t *testing.T) browser {
	t.Helper()
	b := openTab(t)
	messages, done := chromedp.Console(b.ctx), make(chan struct{})
	go func() {
		defer close(done)
		for m, err := range messages {
			if err != nil {
				return // the tab is closed
			}
			t.Errorf("unexpected message in the browser's console: %v (%s)", m, m.URL)
		}
	}()
	t.Cleanup(func() {
		b.closeTab()
		testkit.Receive(t, done, "the browser to close its tab")
	})
	return b
}

func (b browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// open opens a page and checks that its main element contains the given texts.
func (b browser) open(url string, texts ...string) {
	b.t.Helper()
	b.do(chromedp.Navigate(url))
	b.wantText(texts...)
}

func (b browser) wantText(texts ...string) {
	b.t.Helper()
	shown, err := chromedp.Run(b.ctx, chromedp.Text("main"))
	if err != nil {
		b.t.Fatal(err)
	}
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			b.t.Errorf("the page doesn't show %q:\n%s", text, shown)
		}
	}
}

// follow finds and clicks a link in one step, so that an automatic refresh can't replace the link in between.
func (b browser) follow(link string) {
	b.t.Helper()
	if _, err := chromedp.Run(b.ctx, chromedp.Evaluate[any]("document.querySelector('"+link+"').click()")); err != nil {
		b.t.Fatal(err)
	}
}

// disableScripts turns off JavaScript for all pages opened from now on.
func (b browser) disableScripts() {
	b.do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		return err
	}))
}

// waitFor waits until the page's main element contains text.
func (b browser) waitFor(text string) {
	b.t.Helper()
	if _, err := chromedp.Run(b.ctx, chromedp.Poll[bool](`document.querySelector('main').innerText.includes('`+text+`')`)); err != nil {
		b.t.Fatalf("waiting for %q: %v", text, err)
	}
}

// wantStale runs a script, refreshes the page, and checks whether the page shows its out-of-date warning.
func (b browser) wantStale(want bool, script string) {
	b.t.Helper()
	_, err := chromedp.Run(b.ctx, chromedp.Evaluate[any](fmt.Sprintf("%s stale.hidden = %t; refresh(); true", script, want)))
	if err == nil {
		_, err = chromedp.Run(b.ctx, chromedp.Poll[bool](fmt.Sprintf("stale.hidden !== %t", want)))
	}
	if err != nil {
		b.t.Fatalf("waiting for stale=%t: %v", want, err)
	}
}

func TestConsole_ShowsAndFreesLock(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_ADMIN_PASSWORD_FILE": harness.WriteFile(t, "password", "sesame")})
	project := uuid.New()
	key := g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_operator"})
	c, b := g.ClientWith(t, key), openBrowser(t)
	b.open(strings.Replace(g.AdminURL, "//", "//admin:sesame@", 1), "No locks are held")

	const holder = `<img src=x onerror=alert(1)> <b>cron-1</b>`
	l := c.Do(harness.Acquire("nightly-report", uuid.New(), 3600).With(harness.HolderHeader, holder))
	if l.Status != http.StatusCreated {
		t.Fatalf("acquire: got %v, want 201", l)
	}
	b.waitFor("nightly-report") // the page refreshes itself
	b.wantText(holder)

	b.follow(`a[href$="/locks/nightly-report"]`)
	b.do(chromedp.WaitVisible(`.timeline`))
	b.wantText("Held by "+holder, "key_operator")
	b.wantStale(false, "")
	b.wantStale(true, "document.body.dataset.url = '/healthz';") // returns something other than a console page, as a failing proxy would
	b.disableScripts()
	b.do(
		chromedp.Reload(),
		chromedp.Click(`.card .danger`),
		chromedp.SendKeys(`#credential`, key),
		chromedp.Click(`#free .danger`),
		chromedp.WaitVisible(`.notice.good`),
	)
	b.wantText("The lease was freed by key_operator", "This lock is free", "freed by an operator")
	if r := c.Read("nightly-report"); r.Body != `{"held":false}` {
		t.Errorf("read after freeing the lock: got %s, want it free", r.Body)
	}
	b.open(g.AdminURL+"/projects/"+project.String(), "of 600 lock requests", "key_operator")
	b.open(g.AdminURL+"/requests/"+l.Header.Get(harness.RequestIDHeader), "acquire", holder)
}

// devConsole returns the console URL that gateway dev printed.
func devConsole(g *harness.Gateway) string {
	return regexp.MustCompile(`Console +(http://[\d.:]+)`).FindStringSubmatch(g.Stdout.String())[1]
}

func TestConsole_ShowsQuickStart(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	g := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""})
	runDev(t, g, data)
	b := openBrowser(t)
	b.open(devConsole(g))
	b.follow(`a[href="/start"]`)
	b.do(chromedp.WaitVisible(`[data-copy]`))
	b.wantText("export LOCKS_URL="+g.URL, "export LOCKS_KEY=sk-")
}
