package e2e

import (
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
	"github.com/project-locks/gateway/internal/testkit"
)

// browserAppPolicy writes the manual's example policy for a browser app, with the app's origin replaced, and returns
// its path.
func browserAppPolicy(t *testing.T, origin string) string {
	policy := fixture.CodeBlocks(t, "../docs/cors.md", "yaml")[0]
	return harness.WriteFile(t, "policy.yaml", strings.Replace(policy, "https://app.example.com", origin, 1))
}

// loginAPI is the API that testdata/login.html calls.
type loginAPI struct {
	token                     string
	preflights, revalidations atomic.Int32
}

func (a *loginAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// The API allows every origin, so any restriction must come from the gateway.
	w.Header().Set("Access-Control-Allow-Origin", r.Header.Get("Origin"))
	w.Header().Set("Access-Control-Allow-Credentials", "true")

	switch {
	case r.Method == http.MethodOptions:
		a.preflights.Add(1)
	case r.URL.Path == "/login":
		w.Header().Set("Set-Cookie", "session=1")
		fmt.Fprintf(w, `{"code": "welcome", "token": %q}`, a.token)
	case r.Method == http.MethodDelete:
		fmt.Fprintf(w, `{"code": "%s %s"}`, r.Header.Get("X-Volcano-Role"), r.Header.Get("Cookie")) //nolint:gosec // only our page calls it
	case r.Header.Get("If-None-Match") != "":
		a.revalidations.Add(1)
		w.WriteHeader(http.StatusNotModified)
	default:
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("ETag", `"1"`)
		w.Header().Set("X-Total-Count", "7")
		fmt.Fprint(w, `{"code": "posts"}`)
	}
}

// runLoginPage runs testdata/login.html against a new gateway. The page's origin is allowed if its host is 127.0.0.1.
func runLoginPage(t *testing.T, host string) (browser, *harness.Gateway, *loginAPI) {
	site := httptest.NewServer(http.FileServer(http.Dir("testdata")))
	t.Cleanup(site.Close)
	g := harness.New(t, harness.Settings{"GATEWAY_POLICY_FILE": browserAppPolicy(t, site.URL)})

	user := auth.Grant{Kind: auth.AuthUser, Project: uuid.New(), UserID: uuid.NewString(), ExpiresAt: time.Now().Add(time.Hour)}
	api := &loginAPI{token: g.Mint(t, user)}
	upstream := httptest.NewServer(api)
	t.Cleanup(upstream.Close)
	g.Settings["GATEWAY_UPSTREAM"] = upstream.URL
	g.Run()

	b := openTab(t)
	b.do(chromedp.Navigate(strings.Replace(site.URL, "127.0.0.1", host, 1) + "/login.html?api=" + g.URL))
	b.untilDone()
	if n := api.preflights.Load(); n > 0 {
		t.Errorf("the API got %d preflights, want the gateway to handle them all", n)
	}
	return b, g, api
}

func TestBrowserApps_AllowedOriginCanReadResponsesAndErrors(t *testing.T) {
	t.Parallel()
	b, _, api := runLoginPage(t, "127.0.0.1")

	const id, quota = ", with X-Volcano-Request-Id", " RateLimit X-RateLimit-Remaining"
	b.wantText(
		"login: 200 welcome"+id+quota,
		"logged in: 200 authenticated session=1"+id,
		"list: 200 posts"+id+quota+" X-Total-Count",
		"list again: 200 posts"+id+quota+" X-Total-Count",
		"no token: 401 unauthorized"+id,
		"large: 413 payload_too_large"+id,
		"guess: 429 rate_limited"+id+quota+" Retry-After",
	)
	if n := api.revalidations.Load(); n != 1 {
		t.Errorf("after the page fetched the list twice, the API sent %d 304 responses, want 1", n)
	}
}

func TestBrowserApps_OtherOriginCannotReadResponses(t *testing.T) {
	t.Parallel()
	b, g, _ := runLoginPage(t, "localhost")

	for _, name := range []string{"login", "logged in", "list", "list again", "no token", "large"} {
		b.wantText(name + ": TypeError")
	}
	b.wantText(strings.Repeat("guess: TypeError\n", 21))

	// The page would see the same errors if the gateway were down, so check that it really responded.
	testkit.Eventually(t, "the audit log has the errors that the page couldn't read", func() bool {
		return fixture.ContainsAll(g.Stdout.String(), []string{`"status":401`, `"status":403`, `"status":413`, `"status":429`})
	})
}

func TestBrowserApps_RequestIDExplainsEachRefusal(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(&loginAPI{})
	t.Cleanup(api.Close)
	shared := harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": api.URL, "GATEWAY_JWT_SECRET": harness.NewSecret()}
	previous := harness.StartPrevious(t, shared)
	shared["GATEWAY_POLICY_FILE"] = browserAppPolicy(t, "https://app.example.com")
	g := harness.Start(t, shared)

	c := g.ClientWith(t, "")
	upload := harness.Request{Method: http.MethodPut, Path: "/avatar", Body: strings.Repeat("x", 1<<20+1)}
	preflight := harness.Request{Method: http.MethodOptions, Path: "/files/7"}.
		With("Origin", "https://other.example.com").With("Access-Control-Request-Method", "PUT")
	refusals := []struct {
		harness.Response
		field string
	}{
		{c.OverQuota(harness.Request{Method: http.MethodPost, Path: "/login"}), "ip_requests_per_minute"},
		{c.Do(upload).Want(http.StatusRequestEntityTooLarge, "payload_too_large"), "max_body"},
		{c.Do(preflight).Want(http.StatusForbidden, "forbidden"), "cors"},
	}

	for _, r := range refusals {
		id := r.Header.Get(harness.RequestIDHeader)
		words := []string{fmt.Sprint(r.Status), r.Request.Path, r.field}

		for name, reader := range map[string]*harness.Gateway{"this release": g, "the previous release": previous} {
			reader.UntilAdmin(t, "/requests/"+id, r.Request.Path)
			if status, page := reader.AdminGet("/requests/" + id); status != http.StatusOK || !fixture.ContainsAll(page, words) {
				t.Errorf("the console of %s returned status %d for %v, want 200 and %q:\n%s", name, status, r, words, page)
			}

			got, err := harness.CommandOf(t, reader.Program, nil, "audit", id, "--admin", reader.AdminURL).Output()
			if err != nil || !fixture.ContainsAll(string(got), words) {
				t.Errorf("gateway audit of %s for %v: got %s (error: %v), want %q", name, r, got, err, words)
			}
		}
	}
}
