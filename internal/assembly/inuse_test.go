package assembly_test

import (
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/stores"
)

// startApp starts an app with the given variables, which serves the lock API and a guarded handler at /.
func startApp(t *testing.T, project uuid.UUID, environ map[string]string) regionalApp {
	t.Helper()
	environ = maps.Clone(environ)
	environ["GATEWAY_STORE_TIMEOUT"] = "30s"

	r := regionalApp{&host{t: t, app: fiber.New(), project: project}, &testkit.Log{}}
	r.Gateway = open(t, gateway.Config{
		Settings: loadSettings(t, environ), Stores: stores.FromSettings, Registry: stores.Registry,
		AuditLog: io.Discard, Logger: r.log.Logger(),
	})
	r.app.Use(r.Handler())
	r.app.Get("/", r.GuardFor(anyRole), teapot)
	return r.as(auth.Grant{Kind: auth.ServiceRole})
}

// recordedIn returns the names of the parts that a PostgreSQL store has recorded.
func recordedIn(t *testing.T, url string) []string {
	t.Helper()
	s, err := pgstore.At(pgstore.Config{URL: url})(store.Options{Timeout: time.Minute, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}

	names, err := backend.Of(s).InUse(t.Context())
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
	return names
}

func TestInUse_AppRecordsOnlyWhatItHasServedWith(t *testing.T) {
	t.Parallel()
	registry, unreachable := "bolt://"+t.TempDir()+"/registry.db", redistest.FreeAddr(t)
	request := func(app regionalApp) { app.send(http.StatusUnauthorized, "GET /", "", "authorization", "") }
	for _, c := range []struct {
		name, variable, value string
		serve                 func(regionalApp)
		want                  []string
	}{
		{"no request for the registry", "GATEWAY_REGISTRY", registry, func(regionalApp) {}, nil},
		{"no request for the history", "GATEWAY_AUDIT_HISTORY", redistest.Start(t).URL(), func(regionalApp) {}, nil},
		{"wrong registry URL", "GATEWAY_REGISTRY", "postgres://" + unreachable + "/registry", request, nil},
		{"wrong history URL", "GATEWAY_AUDIT_HISTORY", "redis://" + unreachable, request, nil},
		{"one request", "GATEWAY_REGISTRY", registry, request, []string{"registry"}},
		{"only a health check", "GATEWAY_REGISTRY", registry, func(app regionalApp) { app.wantPage("/healthz") }, nil},
		{"a policy", "GATEWAY_POLICY_FILE", writePolicy(t, "routes: {/staff: {auth: deny}}"), request, []string{"app_policy"}},
		{"an empty policy", "GATEWAY_POLICY_FILE", writePolicy(t, "{}"), request, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			locks := pgtest.Start(t).URL()
			app := startApp(t, uuid.New(), map[string]string{"GATEWAY_STORE": locks, "GATEWAY_SHUTDOWN_TIMEOUT": "1s", c.variable: c.value})
			c.serve(app)
			_ = app.Close() // may fail to flush the history

			if got := recordedIn(t, locks); !slices.Equal(got, c.want) {
				t.Errorf("with %s=%s, the store recorded %q, want %q", c.variable, c.value, got, c.want)
			}
		})
	}
}

func TestInUse_AppWithoutTheSettingOnlyRenewsAndReleases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		variable, value, override string
		wantUnknownKey            int // status of a renewal with a key that the app can't verify
	}{
		{"GATEWAY_AUDIT_HISTORY", redistest.Start(t).URL(), "store", http.StatusUnauthorized},
		{"GATEWAY_REGISTRY", "bolt://" + t.TempDir() + "/registry.db", "off", http.StatusServiceUnavailable},
	} {
		t.Run(c.variable, func(t *testing.T) {
			project := uuid.New()
			locks := pgtest.Start(t).URL()
			start := func(value string) regionalApp {
				return startApp(t, project, map[string]string{"GATEWAY_STORE": locks, c.variable: value})
			}
			token := []string{"x-volcano-lock-token", uuid.NewString()}

			earlier := start("")
			start(c.value).send(http.StatusCreated, "POST /locks/a/lease", ttl, token...)
			testkit.Eventually(t, "the setting is recorded", func() bool { return len(recordedIn(t, locks)) > 0 })
			start(c.override).send(http.StatusTeapot, "GET /", "")
			lacking := start("")
			earlier.send(http.StatusTeapot, "GET /", "")

			for _, line := range []string{"GET /", "POST /locks/b/lease", "GET /locks/a", "GET /locks", "DELETE /locks/a", "DELETE /locks/a/job"} {
				if _, body := lacking.send(http.StatusServiceUnavailable, line, ttl); !strings.Contains(body, c.variable) {
					t.Errorf("%s: got %s, want the variable's name", line, body)
				}
			}
			lacking.send(c.wantUnknownKey, "PATCH /locks/a/lease", ttl, "authorization", "Bearer sk-unknown")
			lacking.send(http.StatusOK, "PATCH /locks/a/lease", ttl, token...)
			lacking.send(http.StatusNoContent, "DELETE /locks/a/lease", "", token...)

			lacking.wantPage("/notices", `"code":"setting_missing"`)
			lacking.wantPage("/readyz/forwarding", `"status":"unavailable"`, c.variable+"="+c.override)
			if got := lacking.log.Count("level=ERROR"); got != 1 {
				t.Errorf("got %d errors in the log, want 1:\n%s", got, lacking.log)
			}
		})
	}
}

func TestInUse_AppNeedsNoPolicyEvenWithTheGatewaysUpstream(t *testing.T) {
	t.Parallel()
	locks := pgtest.Start(t).URL()
	s, err := pgstore.At(pgstore.Config{URL: locks})(store.Options{Timeout: time.Minute, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	must(t, errors.Join(backend.Of(s).AddInUse(t.Context(), "policy"), s.Close()))

	startApp(t, uuid.New(), map[string]string{"GATEWAY_STORE": locks, "GATEWAY_UPSTREAM": "http://127.0.0.1:3000"}).send(http.StatusTeapot, "GET /", "")
}

func TestInUse_OnlyAppsThatGuardRoutesNeedAPolicy(t *testing.T) {
	t.Parallel()
	without := map[string]string{"GATEWAY_STORE": pgtest.Start(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s"}
	with := maps.Clone(without)
	with["GATEWAY_POLICY_FILE"] = writePolicy(t, "routes: {/staff: {auth: deny}}")
	first := startApp(t, uuid.New(), with)
	first.send(http.StatusTeapot, "GET /", "")
	must(t, first.Close())

	if _, body := startApp(t, uuid.New(), without).send(http.StatusServiceUnavailable, "GET /", ""); !strings.Contains(body, "Config.PolicyFile") {
		t.Errorf("an app with a guard and no policy: got %s, want an error that names Config.PolicyFile", body)
	}

	worker := open(t, gateway.Config{Settings: loadSettings(t, without), Stores: stores.FromSettings, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler)})
	requestFromOutside(t, worker) // adds only Handler
	if err := worker.Locks(uuid.New()).WithLock(t.Context(), "migration", migrate); err != nil {
		t.Errorf("an app that only serves and takes locks: got %v, want the lock", err)
	}
}
