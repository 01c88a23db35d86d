package e2e

import (
	"crypto/sha1" //nolint:gosec // the WebSocket handshake needs it
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestBrowser_CallsAPIFromAnotherOrigin(t *testing.T) {
	t.Parallel()
	api, site := httptest.NewServer(http.HandlerFunc(serveRole)), httptest.NewServer(http.FileServer(http.Dir("testdata")))
	t.Cleanup(api.Close)
	t.Cleanup(site.Close)
	limited := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_PROXY_PREFLIGHT": "forward",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf(
			"routes: {/: {auth: {roles: [anon]}}}\nunlisted_projects: allow\nprojects: {%s: {requests_per_minute: 1}}", limited)),
	})
	key := func(project uuid.UUID) []string {
		credential := g.Mint(t, auth.Grant{Kind: auth.Anon, Project: project})
		g.AddSecret(credential) // must not appear in any log
		return []string{credential}
	}
	b := openTab(t)
	b.do(chromedp.Navigate(site.URL + "/app.html?" + url.Values{"api": {g.URL}, "key": key(uuid.New()), "limited": key(limited)}.Encode()))
	b.untilDone()
	b.wantText("call: anon", "without the API's consent: TypeError", "wrong token: 401 unauthorized, id of 36", "with cookies: 401",
		"broken API: 502", "over the limit: 429, retry true, 0 left", "WebSocket: anon, refused", "events: anon, refused", "large cookies: 431")
	if vary := g.ClientWith(t, "not-a-credential").Do(harness.Get("/")).Header.Get("Vary"); vary != "Origin" {
		t.Errorf("request with an invalid credential: got Vary %q, want Origin", vary)
	}
}

// untilDone waits until a page from testdata has finished running its script.
func (b browser) untilDone() {
	b.t.Helper()
	testkit.Eventually(b.t, "the page is done", func() bool { // evaluation can still hit the previous page and fail
		done, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](`document.body.innerText.includes('done')`))
		return err == nil && done
	})
}

func TestBrowser_RaisedHeaderLimitAllowsLargeCookies(t *testing.T) {
	t.Parallel()
	c := harness.Start(t, harness.Settings{"GATEWAY_MAX_HEADER_BYTES": "32768"}).Client(t, uuid.New())
	cookies := func(n int) harness.Request {
		return harness.Get("/").With("Cookie", strings.Repeat("c="+strings.Repeat("x", 4094)+";", n))
	}
	c.Do(cookies(5)).Want(404, "not_found")
	c.Do(cookies(8)).Want(431, "headers_too_large").Mentions("32768")
}

// serveRole sends callers their role in a response body, a server-sent event or a WebSocket message.
func serveRole(w http.ResponseWriter, r *http.Request) {
	role := r.Header.Get("X-Volcano-Role")
	w.Header().Set("Access-Control-Allow-Origin", "*")
	switch r.Method + " " + r.URL.Path {
	case "PUT /":
		fmt.Fprint(w, role) //nolint:gosec // the gateway sets it
	case "PUT /private":
		clear(w.Header())
	case "PUT /broken":
		panic(http.ErrAbortHandler)
	case "GET /events":
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprintf(w, "data: %s\n\n", role)      //nolint:gosec // the gateway sets it
		_ = http.NewResponseController(w).Flush() // the page notices a failed flush
		<-r.Context().Done()
	case "GET /socket":
		sendMessage(w, r, role)
	default:
		w.Header().Set("Access-Control-Allow-Methods", "PUT")
		w.Header().Set("Access-Control-Allow-Headers", "Authorization")
		fmt.Fprint(w, "content that the gateway removes from the response to a preflight")
	}
}

// sendMessage accepts a WebSocket and sends a short text message.
func sendMessage(w http.ResponseWriter, r *http.Request, text string) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the page notices the failure
	}
	defer conn.Close()                                                                                     //nolint:errcheck // likewise
	accept := sha1.Sum([]byte(r.Header.Get("Sec-WebSocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) //nolint:gosec // RFC 6455
	fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: %s\r\n\r\n\x81%c%s",
		base64.StdEncoding.EncodeToString(accept[:]), len(text), text)
	_, _ = io.Copy(io.Discard, conn)
}
