package assembly_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
	"github.com/project-locks/gateway/stores"
)

// slowTotals is a store whose calls that update quota totals are slow and then fail. All other calls work.
type slowTotals struct {
	store.Store
	calls *atomic.Int64
}

func (slowTotals) KeepsTotals() bool { return true }

func (s slowTotals) Unwrap() store.Store { return s.Store }

func (s slowTotals) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if charge.Totals == nil {
		return s.Store.Decide(ctx, charge, command)
	}

	s.calls.Add(1)
	time.Sleep(330 * time.Millisecond) // more than 1/16 of the store timeout
	return store.Decision{}, store.ErrUnknown
}

func (r regionalApp) awaitStatusWarning(text string) {
	r.t.Helper()
	testkit.Eventually(r.t, "status warns: "+text, func() bool { return strings.Contains(adminPage(r.Gateway, "/notices"), text) })
	if notices := adminPage(r.Gateway, "/notices"); strings.Contains(notices, `"critical"`) {
		r.t.Errorf("status has a critical notice, want only warnings: %s", notices)
	}
}

func TestSlowTotals_GatewayWarnsButEnforcesFencesAndQuotas(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	opener := newStore(t)
	r := regionalApp{&host{t: t, app: fiber.New(), project: uuid.New()}, &testkit.Log{}}
	r.Gateway = open(t, gateway.Config{
		Settings: loadSettings(t, map[string]string{
			"GATEWAY_POLICY_FILE": writePolicy(t, "default: {requests_per_month: 5}"), "GATEWAY_STORE_TIMEOUT": "5s",
		}),
		AuditLog: io.Discard, Logger: r.log.Logger(),
		Store: func(o store.Options) (store.Store, error) {
			s, err := opener(o)
			return slowTotals{s, &calls}, err
		},
	})
	r.app.Use(r.Handler())
	r.app.Get("/", r.Guard(), teapot)
	r = r.as(auth.Grant{Kind: auth.ServiceRole})

	wantAdmitted(t, r.fence(), r)
	if calls.Load() >= 5 || r.log.Count("the store is slow") == 0 {
		t.Errorf("the slow store got %d calls with totals for 5 requests, want fewer, and a warning in the log:\n%s", calls.Load(), r.log)
	}
	r.awaitStatusWarning("because the store is slow")
}

// failingRenewals is a store that admits requests but fails every renewal or settlement of a reservation.
type failingRenewals struct{ store.Store }

func (s failingRenewals) Unwrap() store.Store { return s.Store }

func (s failingRenewals) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if charge.Totals != nil && charge.Totals.Settles {
		return store.Decision{}, store.ErrNotApplied
	}
	return s.Store.Decide(ctx, charge, command)
}

func TestExpiredReservation_WarnsInStatus(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	settings := loadSettings(t, map[string]string{
		"GATEWAY_STORE": redistest.Start(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_POLICY_FILE": writePolicy(t, "default: {concurrent_requests: 1}"),
	})
	opener, _ := stores.FromSettings(*settings)

	r := regionalApp{&host{t: t, app: fiber.New(), project: uuid.New()}, &testkit.Log{}}
	r.Gateway = open(t, gateway.Config{
		Settings: settings, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
		Store: func(o store.Options) (store.Store, error) {
			s, err := opener(o)
			return failingRenewals{s}, err
		},
	})
	r.app.Use(r.Handler())
	r.app.Get("/", r.Guard(), func(c *fiber.Ctx) error {
		time.Sleep(ratestore.ReservationLifetime)
		return teapot(c)
	})

	r.as(auth.Grant{Kind: auth.ServiceRole}).send(http.StatusTeapot, "GET /", "")
	r.awaitStatusWarning("in-flight requests expired before this gateway could renew them; check Redis")
}

func TestRateLimitStore_ReportsUncountedCallersWhenFull(t *testing.T) {
	t.Parallel()
	counts := redistest.Start(t, "--appendonly", "no")
	r := newRegionalApp(t, uuid.New(), redistest.Start(t).URL(), counts.URL(), "default: {caller_requests_per_10s: 1}")
	must(t, counts.Client(t).ConfigSet(t.Context(), "maxmemory", "1").Err())

	visitor := r.as(auth.Grant{Kind: auth.Anon})
	for range 3 {
		visitor.send(http.StatusTeapot, "GET /", "")
	}
	r.wantPage("/metrics", "\ngateway_forward_uncounted_total 3\n")
	r.awaitStatusWarning("limits per caller don't apply to new callers")
}
