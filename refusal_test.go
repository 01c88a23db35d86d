package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/internal/testkit"
)

const headerRequestID = "X-Volcano-Request-Id"

func newRenderingSite(t *testing.T, policyText string, handler fiber.ErrorHandler) *site {
	t.Helper()
	s := &site{t: t, policyFile: filepath.Join(t.TempDir(), "policy.yaml"), log: &testkit.Log{}, audit: &testkit.Log{}}
	must(t, os.WriteFile(s.policyFile, []byte("unlisted_projects: allow\n"+policyText), 0o600))
	s.Embedded = gatewaytest.New(t, gateway.Config{PolicyFile: s.policyFile, AuditLog: s.audit, Logger: s.log.Logger(), ErrorHandler: handler})
	return s
}

func redirectToLogin(c *fiber.Ctx, _ error) error {
	c.Cookie(&fiber.Cookie{Name: "next", Value: c.OriginalURL()})
	c.ClearCookie("session")
	return c.RedirectToRoute("login", nil)
}

func TestErrorHandler_RedirectsButIsAuditedAsTheRefusal(t *testing.T) {
	t.Parallel()
	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		s, app := newRenderingSite(t, "", redirectToLogin), newApp(fiber.Config{})
		add(s, app)
		app.Get("/login", sendOK).Name("login")
		app.Get("/cart", sendOK)
		app.Get("/admin", s.GuardFor(policy.Requirement{Roles: []auth.Kind{auth.AuthUser}}), sendOK)
		s.url = serveApp(t, app)

		for _, test := range []struct {
			target, key string
			audited     int
		}{{"/cart?page=2", "", http.StatusUnauthorized}, {"/admin", s.Key(auth.Grant{}), http.StatusForbidden}} {
			response := s.open("GET "+test.target, test.key, nil)
			header, cookies := response.Header, response.Cookies()
			if response.StatusCode != http.StatusFound || header.Get("Location") != "/login" || header.Get("Cache-Control") != "no-store" {
				t.Errorf("GET %s: got %d %v, want a redirect to /login that isn't stored", test.target, response.StatusCode, header)
			}
			if len(cookies) != 2 || cookies[0].Value != test.target {
				t.Errorf("GET %s: got the cookies %v, want the target and a cleared session", test.target, cookies)
			}
			if events := s.events(header.Get(headerRequestID)); len(events) != 1 || events[0].Status != test.audited {
				t.Errorf("GET %s: got the events %+v, want one with status %d", test.target, events, test.audited)
			}
		}

		if got := s.billOf(s.Project); got != (bill{}) {
			t.Errorf("got the bill %+v, want nothing", got)
		}
		if body := s.want(http.StatusUnauthorized, "GET /locks/job", ""); !strings.Contains(body, `"code":"unauthorized"`) {
			t.Errorf("a lock endpoint: got %s, want the gateway's format", body)
		}
	})
}

// codeViews is a template engine that prints the name and the data.
type codeViews struct{ loads atomic.Int32 }

func (v *codeViews) Load() error {
	v.loads.Add(1)
	return nil
}

func (*codeViews) Render(w io.Writer, name string, data any, _ ...string) error {
	_, err := fmt.Fprint(w, name, " ", data)
	return err
}

func TestErrorHandler_UsesTheAppsViewsAndKeepsTheGatewaysHeaders(t *testing.T) {
	t.Parallel()
	seen := make(chan gateway.Refusal, 1)
	s := newRenderingSite(t, "default: {requests_per_hour: 1}\nroutes: {/: {cors: {origins: ['https://shop.example']}}}", func(c *fiber.Ctx, err error) error {
		refusal, _ := errors.AsType[*gateway.Refusal](err)
		seen <- *refusal
		for _, name := range []string{headerRequestID, "Retry-After", "X-Ratelimit-Remaining", "Access-Control-Allow-Origin"} {
			c.Set(name, "forged")
		}
		return c.Status(refusal.Status).Render("refusal", refusal.Code)
	})
	views := new(codeViews)
	app := newApp(fiber.Config{Views: views})
	s.Protect(app)
	app.Get("/", sendOK)
	s.url = serveApp(t, app)

	var response *http.Response
	testkit.Eventually(t, "the limit refuses a request", func() bool {
		response = s.open("GET /", s.Key(auth.Grant{}), nil, "Origin", "https://shop.example")
		return response.StatusCode == http.StatusTooManyRequests
	})
	if body := readAll(t, response); body != "refusal rate_limited" || views.loads.Load() != 1 {
		t.Errorf("got %q after %d loads of the views, want the template after 1", body, views.loads.Load())
	}

	refusal := testkit.Receive(t, seen, "the refusal")
	for name, want := range map[string]string{
		headerRequestID: refusal.RequestID, "Retry-After": fmt.Sprint(int(refusal.RetryAfter / time.Second)), "X-Ratelimit-Remaining": "0",
		"Access-Control-Allow-Origin": "https://shop.example", "Content-Type": fiber.MIMETextHTMLCharsetUTF8,
	} {
		if got := response.Header.Values(name); len(got) != 1 || got[0] != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestErrorHandler_CanBeFibersOrSendAFile(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "refused.html")
	must(t, os.WriteFile(page, []byte("A credential is missing, says the file."), 0o600))

	for name, handler := range map[string]fiber.ErrorHandler{
		"Fiber's": fiber.DefaultErrorHandler,
		"a file":  func(c *fiber.Ctx, _ error) error { return c.Status(http.StatusUnauthorized).SendFile(page) },
	} {
		s, app := newRenderingSite(t, "", handler), newApp(fiber.Config{})
		s.Protect(app)
		s.url = serveApp(t, app)
		if body := s.want(http.StatusUnauthorized, "GET /", ""); !strings.HasPrefix(body, "A credential is missing") {
			t.Errorf("%s: got %q, want only the message", name, body)
		}
	}
}

func TestErrorHandler_CannotAdmitARequest(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		handler  fiber.ErrorHandler
		wantLogs int
	}{
		"returns the refusal": {func(_ *fiber.Ctx, err error) error { return err }, 0},
		"does nothing":        {func(*fiber.Ctx, error) error { return nil }, 1},
		"responds with 200":   {func(c *fiber.Ctx, _ error) error { return c.SendString("welcome") }, 1},
		"calls Next":          {func(c *fiber.Ctx, _ error) error { return c.Next() }, 1},
		"restarts":            {func(c *fiber.Ctx, _ error) error { return c.RestartRouting() }, 1},
		"panics":              {func(*fiber.Ctx, error) error { panic("no template") }, 1},
		"changes the refusal": {func(_ *fiber.Ctx, err error) error {
			refusal, _ := errors.AsType[*gateway.Refusal](err)
			refusal.Status = http.StatusOK
			return err
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, app := newRenderingSite(t, "", test.handler), newApp(fiber.Config{})
			s.Protect(app)
			app.Get("/", func(c *fiber.Ctx) error {
				t.Error("the guarded handler ran")
				return sendOK(c)
			})
			s.url = serveApp(t, app)

			for range 2 {
				if body := s.want(http.StatusUnauthorized, "GET /", ""); !strings.Contains(body, `"code":"unauthorized"`) {
					t.Errorf("got %s, want the gateway's response", body)
				}
			}
			must(t, s.Close())
			if got := s.log.Count("Config.ErrorHandler failed"); got != test.wantLogs {
				t.Errorf("got %d errors in the log, want %d: %s", got, test.wantLogs, s.log)
			}
		})
	}
}

// assertFiberError is a common error handler that doesn't unwrap its error.
func assertFiberError(c *fiber.Ctx, err error) error {
	status := http.StatusInternalServerError
	if known, ok := err.(*fiber.Error); ok { //nolint:errorlint // the mistake under test
		status = known.Code
	}
	c.Set("X-Crashed", "yes")
	return c.Status(status).SendString("crashed")
}

func TestErrorHandler_CannotTurnAClientErrorIntoAServerError(t *testing.T) {
	t.Parallel()
	parent := newApp(fiber.Config{})
	parent.Mount("/shop", newApp(fiber.Config{ErrorHandler: assertFiberError}))
	parent.Handler() // Fiber finds mounted apps only after it has started

	for name, handler := range map[string]fiber.ErrorHandler{
		"checked assertion":       assertFiberError,
		"a mounted app's handler": parent.ErrorHandler,
		"unchecked assertion": func(c *fiber.Ctx, err error) error {
			c.Set("X-Crashed", "yes")
			return c.SendStatus(err.(*fiber.Error).Code) //nolint:errcheck,errorlint // the mistake under test
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, app := newRenderingSite(t, "", handler), newApp(fiber.Config{})
			s.Protect(app)
			s.url = serveApp(t, app)

			for range 2 {
				response := s.open("GET /shop/cart", "", nil)
				body := readAll(t, response)
				isGateways := strings.Contains(body, `"code":"unauthorized"`) && response.Header.Get("X-Crashed") == ""
				if response.StatusCode != http.StatusUnauthorized || !isGateways {
					t.Errorf("without a key: got %d %v %s, want only the gateway's 401", response.StatusCode, response.Header, body)
				}
			}

			must(t, s.Close())
			if got := s.log.Count("find the status with errors.As"); got != 1 {
				t.Errorf("after two refusals: got the fix %d times in the log, want once: %s", got, s.log)
			}
		})
	}
}

func TestErrorHandler_LogStatesTheRuleForADeliberateServerError(t *testing.T) {
	t.Parallel()
	unavailable := func(c *fiber.Ctx, _ error) error { return c.SendStatus(http.StatusServiceUnavailable) }
	s, app := newRenderingSite(t, "", unavailable), newApp(fiber.Config{})
	s.Protect(app)
	s.url = serveApp(t, app)

	s.want(http.StatusUnauthorized, "GET /", "")
	must(t, s.Close())
	if s.log.Count("needs a status below 500") != 1 {
		t.Errorf("after a 401 was rendered as 503: got the log %s, want it to say which statuses are allowed", s.log)
	}
}

func TestErrorHandler_RendersAServerError(t *testing.T) {
	t.Parallel()
	s, app := newRenderingSite(t, "routes: {/: {auth: off, filters: [missing]}}", assertFiberError), newApp(fiber.Config{})
	s.Protect(app)
	s.url = serveApp(t, app)

	if body := s.want(http.StatusInternalServerError, "GET /", ""); body != "crashed" {
		t.Errorf("a refusal with status 500: got %q, want the handler's page", body)
	}
}

func TestErrorHandler_WarnsThatServeIgnoresIt(t *testing.T) {
	t.Parallel()
	s := newRenderingSite(t, "", redirectToLogin)
	ctx, stop := context.WithCancel(t.Context())
	stop()
	must(t, s.Serve(ctx, listen(t), listen(t)))

	must(t, s.Close())
	if got := s.log.Count("Config.ErrorHandler: has no effect"); got != 1 {
		t.Errorf("got %d warnings, want 1: %s", got, s.log)
	}
}
