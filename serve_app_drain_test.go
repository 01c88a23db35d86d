package gateway_test

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// drainingApp is an app under ServeApp whose handler on /query acts like a query that was given c.Context().
type drainingApp struct {
	*site

	key               string
	started, finished chan struct{}
	stop              func()
	ended             <-chan error
}

func startDrainingApp(t *testing.T, timeout string, add func(*site, *fiber.App)) *drainingApp {
	d := &drainingApp{site: restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT="+timeout)(), started: make(chan struct{}, 1), finished: make(chan struct{})}
	d.key = d.Key(auth.Grant{})

	app := newApp(fiber.Config{})
	add(d.site, app)
	app.Get("/", sendOK)
	app.All("/query", func(c *fiber.Ctx) error {
		d.started <- struct{}{}
		select {
		case <-d.finished:
		case <-c.Context().Done():
		}
		return c.Context().Err()
	})
	d.stop, d.ended = d.startServeApp(app, listen(t))
	return d
}

// startQuery returns once the handler is running. The result gets the response's status.
func (d *drainingApp) startQuery() <-chan int {
	status := make(chan int, 1)
	go func() { status <- d.open("GET /query", d.key, nil).StatusCode }()
	testkit.Receive(d.t, d.started, "the handler to start")
	return status
}

// finish lets the handler return, and checks its status and the end of ServeApp.
func (d *drainingApp) finish(status <-chan int) {
	d.t.Helper()
	close(d.finished)
	if got := testkit.Receive(d.t, status, "the response"); got != http.StatusOK {
		d.t.Errorf("a query during the stop: got status %d, want 200", got)
	}
	must(d.t, testkit.Receive(d.t, d.ended, "ServeApp to return"))
}

func (d *drainingApp) dial() net.Conn {
	conn, err := new(net.Dialer).DialContext(d.t.Context(), "tcp", strings.TrimPrefix(d.url, "http://"))
	must(d.t, err)
	d.t.Cleanup(func() { _ = conn.Close() })
	must(d.t, conn.SetDeadline(time.Now().Add(time.Minute)))
	return conn
}

// send writes the rest of a request, and returns the response's status.
func (d *drainingApp) send(conn net.Conn, text string) int {
	d.t.Helper()
	_, err := io.WriteString(conn, text)
	must(d.t, err)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	must(d.t, err)
	readAll(d.t, response)
	return response.StatusCode
}

func withoutGuards(*site, *fiber.App) {}

func TestServeApp_LetsHandlersFinishBeforeFiberCancelsTheirContext(t *testing.T) {
	t.Parallel()
	test := func(t *testing.T, add func(*site, *fiber.App)) {
		d := startDrainingApp(t, "10m", add)
		idle := d.dial()
		d.send(idle, "GET / HTTP/1.1\r\nHost: app\r\n\r\n")
		status := d.startQuery()

		d.stop()
		d.awaitClosedPort()
		if _, err := idle.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
			t.Errorf("reading an idle connection: got %v, want it closed so that it brings no more requests", err)
		}
		d.finish(status)
	}

	eachCheckpoint(t, test)
	t.Run("unguarded", func(t *testing.T) { test(t, withoutGuards) })
}

func TestServeApp_WaitsForARequestThatIsStillArriving(t *testing.T) {
	t.Parallel()
	d := startDrainingApp(t, "10m", withoutGuards)
	close(d.finished)

	upload, idle := d.dial(), d.dial()
	if got := d.send(upload, "POST /query HTTP/1.1\r\nHost: app\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n"); got != http.StatusContinue {
		t.Fatalf("starting an upload: got status %d, want 100", got)
	}
	d.send(idle, "GET / HTTP/1.1\r\nHost: app\r\n\r\n")

	d.stop()
	_, _ = idle.Read(make([]byte, 1)) // returns once the drain has begun
	if got := d.send(upload, "{}"); got != http.StatusOK {
		t.Errorf("finishing the upload during the stop: got status %d, want 200", got)
	}
	must(t, testkit.Receive(t, d.ended, "ServeApp to return"))
}

func TestServeApp_EndsWaitsAndStreamsWhileAHandlerIsRunning(t *testing.T) {
	t.Parallel()
	d := startDrainingApp(t, "10m", func(s *site, app *fiber.App) {
		s.Protect(app)
		addStreams(t)(app)
	})
	client := d.Locks(d.Project)
	holdForAnHour(t, client, "report")

	waiter := make(chan int, 1)
	go func() {
		body := strings.NewReader(`{"ttl_seconds": 60}`)
		waiter <- d.open("POST /locks/report/lease", d.key, body, "X-Volcano-Lock-Token", uuid.NewString(), "Prefer", "wait=600").StatusCode
	}()
	testkit.Eventually(t, "the request waits", func() bool { return lockOf(t, client, "report").Waiting == 1 })
	stream, status := d.openStream(events, d.key), d.startQuery()

	d.stop()
	if got := testkit.Receive(t, waiter, "the waiter's response"); got != http.StatusConflict {
		t.Errorf("a waiter during the stop: got status %d, want 409", got)
	}
	must(t, awaitEnd(t, stream))
	d.finish(status)
}

func TestServeApp_DoesNotWaitForAStreamThatEndsAtFibersSignal(t *testing.T) {
	t.Parallel()
	d := startDrainingApp(t, "10m", func(_ *site, app *fiber.App) {
		app.Get("/events", func(c *fiber.Ctx) error {
			done := c.Context().Done()
			c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
				_, _ = w.WriteString("event\n")
				_ = w.Flush()
				<-done
			})
			return nil
		})
	})
	d.open("GET /events", "", nil)

	d.stop()
	must(t, testkit.Receive(t, d.ended, "ServeApp to return"))
}

func TestServeApp_SignalsAHandlerBeforeTheTimeout(t *testing.T) {
	t.Parallel()
	d := startDrainingApp(t, "1500ms", withoutGuards)
	status := d.startQuery()

	began := time.Now()
	d.stop()
	if got := testkit.Receive(t, status, "the response"); got != http.StatusInternalServerError || time.Since(began) < 500*time.Millisecond {
		t.Errorf("a handler that waits for the signal: got status %d after %v, want its 500 in the last second", got, time.Since(began))
	}
	must(t, testkit.Receive(t, d.ended, "ServeApp to return"))
}
