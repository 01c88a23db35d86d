package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// TestConsole_ShowsTraffic navigates the traffic page using only the keyboard, with JavaScript disabled.
func TestConsole_ShowsTraffic(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v2/pay" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	t.Cleanup(api.Close)
	shop := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_FORWARDED": "all",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: the-shop}}", shop)),
	})

	const agent = `<img src=x onerror=alert(1)><b>bot</b>`
	c := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: shop, KeyID: "key_shop"}))
	var last string
	for _, path := range []string{"/v1/a'&lt;b/7", "/v1/a'&lt;b/8", "/v2/pay"} {
		last = c.Do(harness.Get(path).With("User-Agent", agent)).Header.Get(harness.RequestIDHeader)
	}
	testkit.Eventually(t, "the history has the requests", func() bool {
		_, events := g.AdminGet("/audit?project=the-shop")
		return strings.Count(events, "request_id") == 3
	})

	b := openBrowser(t)
	b.disableScripts()
	enter := func(link, next string) {
		t.Helper()
		b.do(chromedp.Focus(link), chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible(next))
	}
	b.open(g.AdminURL+"/traffic", "3 requests from", "GET /v1/a'&lt;b/{id}", "1 (100%)")
	enter(`tbody a`, `.choices .chip`)
	b.wantText("2 requests from", "Endpoint GET /v1/a'&lt;b/{id}", "the-shop")
	enter(`.kinds a[href*="by=agent"]`, `tbody bdi`)
	b.wantText("2 requests from", agent)

	b.find("/v2", `.chip[href="/traffic"]`)
	enter(`.kinds a:last-child`, `.trial`)
	b.do(chromedp.SendKeys(`input[type=number]`, "1\r"), chromedp.WaitVisible(`.empty`))
	b.wantText("would have refused 0 of 1 request")
	enter(`.kinds a`, `.report`)
	enter(`.links a:last-child`, `.card`)
	b.wantText(last, agent, "overhead", api.Listener.Addr().String())
}

// madeUpWithStreams is a shorter list of endpoints, so that both tables fit on the screen. The last two respond with
// streams.
var madeUpWithStreams = append(fixture.MadeUpEndpoints[:5:5],
	fixture.MadeUpEndpoint{Request: "POST /v2/chat/stream", Weight: 4, Millis: 16},
	fixture.MadeUpEndpoint{Request: "GET /v2/logs/stream", Weight: 2, Millis: 6})
