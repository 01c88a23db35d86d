package gateway_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/testkit"
)

const delayWarning = "GATEWAY_SHUTDOWN_DELAY: has no effect"

// startServeApp runs ServeApp on l. The test must receive from ended before it returns.
func (s *site) startServeApp(app *fiber.App, l net.Listener) (stop func(), ended <-chan error) {
	ctx, stop := context.WithCancel(s.t.Context())
	s.url = "http://" + l.Addr().String()
	return stop, inBackground(func() error { return s.ServeApp(ctx, app, l) })
}

func (s *site) isReady() bool {
	recorder := httptest.NewRecorder()
	s.Admin().ServeHTTP(recorder, httptest.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://localhost/readyz/forwarding", nil))
	return recorder.Code == http.StatusOK
}

func (s *site) awaitClosedPort() {
	s.t.Helper()
	testkit.Eventually(s.t, "the port is closed", func() bool {
		conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", strings.TrimPrefix(s.url, "http://"))
		if err == nil {
			must(s.t, conn.Close())
		}
		return err != nil
	})
}

func TestServeApp_KeepsServingDuringTheDelay(t *testing.T) {
	t.Parallel()
	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		s, app, listener := restartable(t, "GATEWAY_SHUTDOWN_DELAY=10m")(), newApp(fiber.Config{}), listen(t)
		add(s, app)
		app.Get("/", sendOK)
		app.Get("/socket", func(c *fiber.Ctx) error {
			c.Context().Hijack(func(conn net.Conn) { _, _ = io.WriteString(conn, "hijacked") })
			return c.SendStatus(http.StatusSwitchingProtocols)
		})
		key := s.Key(auth.Grant{})

		stop, ended := s.startServeApp(app, listener)
		if response := s.open("GET /", key, nil); response.Close || !s.isReady() {
			t.Errorf("before the stop: got Connection: close %v and readiness %v, want false and true", response.Close, s.isReady())
		}

		stop()
		testkit.Eventually(t, "readiness fails", func() bool { return !s.isReady() })
		if response := s.open("GET /", key, nil); response.StatusCode != http.StatusOK || !response.Close {
			t.Errorf("GET / during the delay: got %d and Connection: close %v, want 200 and true", response.StatusCode, response.Close)
		}
		if got := s.upgrade("/socket", key); got != "hijacked" {
			t.Errorf("an upgrade during the delay: got %q, want the handler to get the connection", got)
		}
		if s.log.Count(delayWarning) > 0 {
			t.Errorf("got a warning about the delay, want none with ServeApp: %s", s.log)
		}

		must(t, listener.Close()) // ends the delay
		must(t, testkit.Receive(t, ended, "ServeApp to return"))
	})
}

// upgrade sends a request and returns what follows the response's headers.
func (s *site) upgrade(path, key string) string {
	conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", strings.TrimPrefix(s.url, "http://"))
	must(s.t, err)
	defer func() { _ = conn.Close() }()
	_, err = io.WriteString(conn, "GET "+path+" HTTP/1.1\r\nHost: app\r\nAuthorization: Bearer "+key+"\r\n\r\n")
	must(s.t, err)

	all, err := io.ReadAll(conn)
	must(s.t, err)
	_, rest, _ := strings.Cut(string(all), "\r\n\r\n")
	return rest
}

func TestServeApp_FinishesRequestsAndJobsAndClosesTheGateway(t *testing.T) {
	t.Parallel()
	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=2m")
		s, app := start(), newApp(fiber.Config{})
		client := s.Locks(s.Project)
		add(s, app)
		app.Get("/", func(c *fiber.Ctx) error { return client.WithLock(c.UserContext(), "cart", doNothing) })
		stop, ended := s.startServeApp(app, listen(t))

		holder := holdForAnHour(t, client, "cart")
		response := make(chan string, 1)
		go func() { response <- s.want(http.StatusOK, "GET /", s.Key(auth.Grant{})) }()
		testkit.Eventually(t, "the handler waits for its lock", func() bool { return lockOf(t, client, "cart").Waiting == 1 })

		work := newHeldWork()
		job := inBackground(func() error {
			_, err := client.Once(context.Background(), "job", time.Hour, work.run)
			return err
		})
		testkit.Receive(t, work.started, "the job to start")

		stop()
		s.awaitClosedPort()
		must(t, client.ReleaseDetached(t.Context(), holder))
		testkit.Receive(t, response, "the response")

		testkit.Eventually(t, "the gateway is closing", func() bool {
			return errors.Is(client.WithLock(t.Context(), "free", doNothing), locks.ErrClosed)
		})
		close(work.finished)
		must(t, testkit.Receive(t, job, "the job to finish"))
		must(t, testkit.Receive(t, ended, "ServeApp to return"))

		next := start()
		if got, want := next.billOf(s.Project), (bill{Requests: 1}); got != want {
			t.Errorf("after a restart: got the bill %+v, want %+v", got, want)
		}
		if run, err := next.Locks(s.Project).Once(t.Context(), "job", time.Hour, doNothing, locks.Wait(0)); err != nil || run.Ran {
			t.Errorf("the job after a restart: got %+v and %v, want it skipped", run, err)
		}
	})
}

func TestServeApp_CancelsAHandlersWorkAfterTheTimeout(t *testing.T) {
	t.Parallel()
	s, app := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=100ms")(), newApp(fiber.Config{})
	s.Protect(app)
	work := newHeldWork()
	app.Get("/", func(c *fiber.Ctx) error { return s.Locks(s.Project).WithLock(c.UserContext(), "cart", work.run) })
	stop, ended := s.startServeApp(app, listen(t))

	response := make(chan string, 1)
	go func() { response <- s.want(http.StatusOK, "GET /", s.Key(auth.Grant{})) }()
	workCtx := testkit.Receive(t, work.started, "the work to start")

	stop()
	must(t, testkit.Receive(t, ended, "ServeApp to return"))
	if cause := context.Cause(workCtx); !errors.Is(cause, locks.ErrClosed) || s.log.Count("some requests did not finish") != 1 {
		t.Errorf("got the cause %v and the log %s, want ErrClosed and a warning about the request", cause, s.log)
	}
	close(work.finished)
	testkit.Receive(t, response, "the response")
}

// brokenListener fails to accept connections.
type brokenListener struct{ net.Listener }

var errBroken = errors.New("broken")

func (brokenListener) Accept() (net.Conn, error) { return nil, errBroken }

func TestServeApp_ClosesEverythingIfItCannotServe(t *testing.T) {
	t.Parallel()
	canceled, cancel := context.WithCancel(t.Context())
	cancel()

	for name, test := range map[string]struct {
		ctx      context.Context
		listener net.Listener
		want     error
	}{
		"stopped before the start": {ctx: canceled, listener: listen(t)},
		"failing listener":         {ctx: t.Context(), listener: brokenListener{listen(t)}, want: errBroken},
	} {
		t.Run(name, func(t *testing.T) {
			s := restartable(t)()
			ended := inBackground(func() error { return s.ServeApp(test.ctx, newApp(fiber.Config{}), test.listener) })
			if err := testkit.Receive(t, ended, "ServeApp to return"); !errors.Is(err, test.want) {
				t.Errorf("ServeApp: got %v, want %v", err, test.want)
			}

			if err := test.listener.Close(); !errors.Is(err, net.ErrClosed) {
				t.Errorf("closing the listener: got %v, want it already closed", err)
			}
			if _, err := s.Locks(s.Project).Get(t.Context(), "a"); !errors.Is(err, locks.ErrClosed) {
				t.Errorf("reading a lock: got %v, want ErrClosed", err)
			}
			if err := s.ServeApp(t.Context(), newApp(fiber.Config{}), listen(t)); err == nil {
				t.Error("a second ServeApp: got nil, want an error")
			}
		})
	}
}

func TestProtect_ReadinessFailsOnceTheLastAppBeginsToShutDown(t *testing.T) {
	t.Parallel()
	s := restartable(t)()

	var shutdowns []func()
	for _, wantReady := range []bool{true, false} {
		app := newApp(fiber.Config{})
		s.Protect(app)
		finish, url := startSlowRequest(t, s, app), s.url

		shutdowns = append(shutdowns, func() {
			stopped := inBackground(app.Shutdown)
			s.url = url
			s.awaitClosedPort()
			testkit.Eventually(t, "readiness follows the apps that still serve", func() bool { return s.isReady() == wantReady })

			finish()
			must(t, testkit.Receive(t, stopped, "the app to stop"))
			if got := s.isReady(); got != wantReady {
				t.Errorf("after the shutdown: got readiness %v, want %v", got, wantReady)
			}
		})
	}
	for _, shutDown := range shutdowns {
		shutDown()
	}
}

func TestShutdownDelay_WarnsWithoutServeApp(t *testing.T) {
	t.Parallel()
	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		for delay, want := range map[string]int{"0s": 0, "3s": 1} {
			s, app := restartable(t, "GATEWAY_SHUTDOWN_DELAY="+delay)(), newApp(fiber.Config{})
			add(s, app)
			app.Get("/", sendOK)
			s.url = serveApp(t, app)
			s.want(http.StatusOK, "GET /", s.Key(auth.Grant{}))

			if got := s.log.Count(delayWarning); got != want {
				t.Errorf("with a delay of %s: got %d warnings, want %d: %s", delay, got, want, s.log)
			}
		}
	})
}
