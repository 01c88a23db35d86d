package assembly_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// distantResetPolicy returns a policy whose monthly quota resets in about two weeks, regardless of today's date.
func distantResetPolicy() string {
	return fmt.Sprintf("unlisted_projects: allow\nprojects: {PROJECT: {requests_per_month: 99, billing_day: %d}}", time.Now().AddDate(0, 0, 14).Day())
}

func TestResetHeader_DistantResetIsOmittedFrom413And503(t *testing.T) {
	t.Parallel()
	api := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", "7")
		w.Header().Set("X-RateLimit-Reset", "4000000000")
		respondAsAsked(w, r)
	}
	monthly := newProxyFixture(t, api, distantResetPolicy(), nil)
	byMinute := newProxyFixture(t, api, "default: {requests_per_minute: 99}", nil)
	unlimited := newProxyFixture(t, api, "{}", nil)

	for status, isKept := range map[int]bool{200: true, 500: true, 413: false, 503: false} {
		target := fmt.Sprint("/?status=", status)
		response, _ := monthly.get(target)
		h := response.Header
		if (h.Get("X-RateLimit-Reset") != "") != isKept || h.Get("Retry-After") != "7" || h.Get("X-RateLimit-Limit") != "99" {
			t.Errorf("status %d under a monthly limit: got the headers %v, want Retry-After 7, a limit of 99, and X-RateLimit-Reset present = %t", status, h, isKept)
		}

		if response, _ := byMinute.get(target); response.Header.Get("X-RateLimit-Reset") == "" {
			t.Errorf("%d under a limit per minute has no X-RateLimit-Reset, want one", status)
		}
		if response, _ := unlimited.get(target); response.Header.Get("X-RateLimit-Reset") != "4000000000" {
			t.Errorf("%d without a limit has %v, want the API's own X-RateLimit-Reset", status, response.Header)
		}
	}
}

func TestResetHeader_DistantResetIsOmittedFromGuarded503(t *testing.T) {
	t.Parallel()
	h := newHostWith(t, fiber.Config{}, distantResetPolicy())
	h.app.Use(h.Handler())
	h.app.Get("/:status", h.Guard(), func(c *fiber.Ctx) error {
		status, _ := c.ParamsInt("status")
		return fiber.NewError(status)
	})

	for status, isKept := range map[int]bool{500: true, 503: false} {
		response, _ := h.send(status, fmt.Sprint("GET /", status), "")
		if got := response.Header.Get("X-RateLimit-Reset"); (got != "") != isKept {
			t.Errorf("%d has the X-RateLimit-Reset %q, want one: %t", status, got, isKept)
		}
	}
}

const inSeconds = "rate_limit_reset: seconds\n"

// wantReset checks that a response's X-RateLimit-Reset is a number from lowest to highest.
func wantReset(t *testing.T, what string, response *http.Response, lowest, highest int64) {
	t.Helper()
	text := response.Header.Get("X-RateLimit-Reset")
	if got, err := strconv.ParseInt(text, 10, 64); err != nil || got < lowest || got > highest {
		t.Errorf("%s has the X-RateLimit-Reset %q, want %d to %d", what, text, lowest, highest)
	}
}

func TestResetHeader_SecondsFormat(t *testing.T) {
	t.Parallel()
	const day = 24 * 60 * 60
	monthly := newProxyFixture(t, respondAsAsked, inSeconds+distantResetPolicy(), nil)
	byMinute := newProxyFixture(t, respondAsAsked, inSeconds+"default: {requests_per_minute: 2}", nil)

	// The gateway refuses the last request, even if a new minute begins after the first or second request.
	for _, status := range []int{503, 200, 200, 200, 200} {
		response, _ := byMinute.get(fmt.Sprint("/?status=", status))
		wantReset(t, fmt.Sprint("a ", response.StatusCode, " under a limit per minute"), response, 1, 60)
	}

	response, _ := monthly.get("/?status=200")
	wantReset(t, "a 200 under a monthly limit", response, 10*day, 15*day)
	for _, status := range []int{413, 503} {
		if response, _ := monthly.get(fmt.Sprint("/?status=", status)); response.Header.Get("X-RateLimit-Reset") != "" {
			t.Errorf("a %d under a monthly limit has %v, want no X-RateLimit-Reset", status, response.Header)
		}
	}
}

func TestResetHeader_SecondsFormatAppliesToGuardsButNotLocks(t *testing.T) {
	t.Parallel()
	h := newHostWith(t, fiber.Config{}, inSeconds+distantResetPolicy())
	h.app.Use(h.Handler())
	h.app.Get("/:status", h.Guard(), func(c *fiber.Ctx) error {
		status, _ := c.ParamsInt("status")
		return c.SendStatus(status)
	})

	response, _ := h.send(200, "GET /200", "")
	wantReset(t, "a guarded request", response, 1, 15*24*60*60)
	if response, _ = h.send(503, "GET /503", ""); response.Header.Get("X-RateLimit-Reset") != "" {
		t.Errorf("a guarded 503 has %v, want no X-RateLimit-Reset", response.Header)
	}

	before := time.Now().Unix()
	response, _ = h.send(0, "GET /locks/a", "")
	wantReset(t, "a lock request", response, before, time.Now().Unix()+60)
}

func TestResetHeader_GuardKeepsAppsOwnValueInSeconds(t *testing.T) {
	t.Parallel()
	h := newHostWith(t, fiber.Config{}, distantResetPolicy())
	h.app.Use(h.Handler())
	h.app.Get("/", h.Guard(), func(c *fiber.Ctx) error {
		c.Set("X-RateLimit-Reset", "120")
		return fiber.ErrServiceUnavailable
	})

	response, _ := h.send(503, "GET /", "")
	wantReset(t, "the app's 503", response, 120, 120)
}

// downStore is a store whose Decide always fails with ErrDown.
type downStore struct{ transparentWrapper }

func (downStore) Decide(context.Context, ratelimit.Charge, lockcore.Command) (store.Decision, error) {
	return store.Decision{}, store.ErrDown
}

func TestResetHeader_DistantResetIsOmittedFromGateway503(t *testing.T) {
	t.Parallel()
	h := &host{t: t, app: fiber.New()}
	policy := "default: {requests_per_minute: 9, when_store_unavailable: refuse}\n" + distantResetPolicy()
	project := uuid.New()
	h.Gateway = open(t, gateway.Config{
		Secret: secret, PolicyFile: writePolicy(t, strings.ReplaceAll(policy, "PROJECT", project.String())),
		AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		Store: func(o store.Options) (store.Store, error) {
			s, err := newStore(t)(o)
			return downStore{transparentWrapper{s}}, err
		},
	})
	h.app.Use(h.Handler())
	h.app.Get("/", h.Guard())

	var err error
	h.key, err = auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	response, _ := h.send(503, "GET /", "")
	if got := response.Header; got.Get("X-RateLimit-Reset") != "" || got.Get("X-RateLimit-Limit") != "99" {
		t.Errorf("the refusal has %v, want the month's limit without its reset", got)
	}
}
