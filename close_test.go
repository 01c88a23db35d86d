package gateway_test

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

// eachCheckpoint runs a test with Protect, and with Handler and a guard. The test calls add to put either in an app.
func eachCheckpoint(t *testing.T, test func(t *testing.T, add func(*site, *fiber.App))) {
	for name, add := range map[string]func(*site, *fiber.App){
		"Protect": func(s *site, app *fiber.App) { s.Protect(app) },
		"Guard":   func(s *site, app *fiber.App) { app.Use(s.Handler(), s.Guard()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, add)
		})
	}
}

// restartable returns a function that starts a gateway, always on the same store.
func restartable(t *testing.T, env ...string) func() *site {
	store := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))
	return func() *site {
		s := &site{t: t, log: &testkit.Log{}, audit: &testkit.Log{}}
		s.Embedded = gatewaytest.New(t, gateway.Config{
			Store: store, Env: append(env, "GATEWAY_AUDIT_FORWARDED=all"), AuditLog: s.audit, Logger: s.log.Logger(),
		})
		return s
	}
}

// startSlowRequest serves app with a route whose handler waits for finish, and returns once that handler is running.
func startSlowRequest(t *testing.T, s *site, app *fiber.App) (finish func()) {
	started, released := make(chan struct{}), make(chan struct{})
	app.Get("/slow", func(c *fiber.Ctx) error {
		close(started)
		<-released
		return sendOK(c)
	})
	s.url = serveApp(t, app)

	var request sync.WaitGroup
	request.Go(func() { s.want(http.StatusOK, "GET /slow", s.Key(auth.Grant{})) })
	testkit.Receive(t, started, "the slow handler to start")
	return func() {
		close(released)
		testkit.Wait(t, request.Wait, "the slow response")
	}
}

func TestClose_RefusesNewRequestsAndBillsRunningOnes(t *testing.T) {
	t.Parallel()
	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=2m")
		s, app := start(), newApp(fiber.Config{})
		add(s, app)
		app.Get("/", sendOK)
		finish := startSlowRequest(t, s, app)

		closed := make(chan error, 1)
		go func() { closed <- s.Close() }()
		testkit.Eventually(t, "a new request gets 503", func() bool { return s.open("GET /", "", nil).StatusCode == http.StatusServiceUnavailable })

		finish()
		must(t, testkit.Receive(t, closed, "Close to return"))
		if got := s.audit.Count(`"/slow"`); got != 1 {
			t.Errorf("a request that was running during Close has %d audit events, want 1", got)
		}
		if body := s.want(http.StatusServiceUnavailable, "GET /", s.Key(auth.Grant{})); !strings.Contains(body, `"shutting_down"`) {
			t.Errorf("GET / after Close: got %s, want the code shutting_down", body)
		}
		if got, want := start().billOf(s.Project), (bill{Requests: 1}); got != want {
			t.Errorf("after a restart: got the bill %+v, want %+v", got, want)
		}
	})
}

func TestClose_MarksBillAsIncompleteIfAHandlerOutlastsIt(t *testing.T) {
	t.Parallel()
	start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=1s")
	s, app := start(), newApp(fiber.Config{})
	s.Protect(app)
	defer startSlowRequest(t, s, app)()
	must(t, s.Close())

	usage := httptest.NewRecorder()
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/usage", nil)
	start().Admin().ServeHTTP(usage, request)
	if got := strings.Join(usage.Header().Values("X-Usage-Incomplete"), " "); !strings.Contains(got, "stopped before its final write") {
		t.Errorf("GET /usage after a restart: got %d with the caveats %q, want one about the gateway that stopped", usage.Code, got)
	}
}

func TestProtect_ClosesGatewayWithItsLastApp(t *testing.T) {
	t.Parallel()
	start := restartable(t)
	s := start()
	key := s.Key(auth.Grant{})

	apps := []*fiber.App{newApp(fiber.Config{}), newApp(fiber.Config{})}
	for _, app := range apps {
		s.Protect(app)
		app.Get("/", sendOK)
		s.url = serveApp(t, app)
		s.want(http.StatusOK, "GET /", key)
	}

	must(t, apps[0].ShutdownWithTimeout(time.Minute))
	s.want(http.StatusOK, "GET /", key)
	must(t, apps[1].ShutdownWithTimeout(time.Minute))

	if got, want := start().billOf(s.Project), (bill{Requests: 3}); got != want {
		t.Errorf("after both apps shut down without a call to Close: got the bill %+v, want %+v", got, want)
	}
}
