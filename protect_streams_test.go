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

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	twoAtOnce = "default: {concurrent_requests: 2}"
	revoked   = "projects: {PROJECT: {revoked_keys: [test]}}\nunlisted_projects: allow"
)

// streamKind is a response that outlives its handler.
type streamKind struct {
	path    string
	headers []string
}

var (
	events    = streamKind{path: "/events"}
	feed      = streamKind{path: "/feed"}
	webSocket = streamKind{path: "/socket", headers: []string{
		"Connection", "Upgrade", "Upgrade", "websocket", "Sec-WebSocket-Version", "13", "Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==",
	}}
)

// addStreams returns a function that adds streams. They send one message and then stay idle until the test ends.
func addStreams(t *testing.T) func(*fiber.App) {
	stream := func(contentType string) fiber.Handler {
		return func(c *fiber.Ctx) error {
			c.Set(fiber.HeaderContentType, contentType)
			c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
				_, _ = w.WriteString("data: 1\n\n")
				_ = w.Flush()
				<-t.Context().Done()
			})
			return nil
		}
	}

	return func(app *fiber.App) {
		app.Get("/ok", sendOK)
		app.Get(events.path, stream("text/event-stream"))
		app.Get(feed.path, stream("application/x-ndjson"))
		app.Get(webSocket.path, func(c *fiber.Ctx) error {
			c.Set("Connection", "Upgrade")
			c.Set("Upgrade", "websocket")
			c.Set("Sec-WebSocket-Accept", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
			c.Status(http.StatusSwitchingProtocols).Context().Hijack(func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
			return nil
		})
	}
}

// eachRole runs a test against the proxy, a protected app and a guarded one.
func eachRole(t *testing.T, text string, test func(t *testing.T, s *site)) {
	for _, role := range []string{"proxy", "app", "guard"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			if role != "guard" {
				test(t, startBoth(t, text, addStreams(t))[role])
				return
			}

			s, app := newSite(t, text), newApp(fiber.Config{})
			app.Use(s.Handler(), s.Guard())
			addStreams(t)(app)
			s.url = serveApp(t, app)
			test(t, s)
		})
	}
}

func (s *site) openStream(kind streamKind, key string) *http.Response {
	s.t.Helper()
	response := s.open("GET "+kind.path, key, nil, kind.headers...)
	if response.StatusCode >= http.StatusMultipleChoices {
		s.t.Fatalf("GET %s: got status %d, want a stream", kind.path, response.StatusCode)
	}
	return response
}

// awaitEnd reads a stream until it ends, and returns nil if it ended cleanly.
func awaitEnd(t *testing.T, response *http.Response) error {
	t.Helper()
	ended := make(chan error, 1)
	go func() {
		_, err := io.Copy(io.Discard, response.Body)
		ended <- errors.Join(err, response.Body.Close())
	}()
	return testkit.Receive(t, ended, "the end of "+response.Request.URL.Opaque)
}

func TestStreams_EndWhenTheKeyIsRevoked(t *testing.T) {
	t.Parallel()
	eachRole(t, "{}", func(t *testing.T, s *site) {
		key := s.Key(auth.Grant{})
		eventStream, download, socket := s.openStream(events, key), s.openStream(feed, key), s.openStream(webSocket, key)
		s.setPolicy(revoked)

		if err := awaitEnd(t, eventStream); err != nil {
			t.Errorf("event stream: got %v, want a clean end", err)
		}
		if err := awaitEnd(t, download); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("download: got the error %v, want it to look incomplete", err)
		}
		_ = awaitEnd(t, socket)

		count := func() int { return s.audit.Count(`"ended_by":"policy"`, `"reason":"key revoked"`) }
		if got := testkit.Await(3, count); got != 3 {
			t.Errorf("got %d end events with the reason, want 3:\n%s", got, s.audit)
		}
	})
}

func TestStreams_EndWhenTheKeyExpires(t *testing.T) {
	t.Parallel()
	eachRole(t, "{}", func(t *testing.T, s *site) {
		stream := s.openStream(events, s.Key(auth.Grant{ExpiresAt: time.Now().Add(4 * time.Second)}))
		if err := awaitEnd(t, stream); err != nil {
			t.Errorf("event stream: got %v, want a clean end", err)
		}
	})
}

func TestStreams_HoldPermitsUntilTheClientLeaves(t *testing.T) {
	t.Parallel()
	eachRole(t, twoAtOnce, func(t *testing.T, s *site) {
		key := s.Key(auth.Grant{})
		for _, kind := range []streamKind{events, webSocket} {
			var streams []*http.Response
			testkit.Eventually(t, "two streams of "+kind.path+" are admitted", func() bool {
				if response := s.open("GET "+kind.path, key, nil, kind.headers...); response.StatusCode != http.StatusTooManyRequests {
					streams = append(streams, response)
				}
				return len(streams) == 2
			})
			s.want(http.StatusTooManyRequests, "GET /ok", key)

			for _, stream := range streams {
				must(t, stream.Body.Close())
			}
		}
		testkit.Eventually(t, "a permit is free", func() bool { return s.open("GET /ok", key, nil).StatusCode == http.StatusOK })
	})
}

func TestStreams_EndWhenALaterGuardWouldRefuseThem(t *testing.T) {
	t.Parallel()
	const plans = "plans: {free: {}, gold: {}}\nunlisted_projects: allow\n"
	s, app := newSite(t, plans+"projects: {PROJECT: {plan: gold}}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Use(s.GuardFor(policy.Requirement{Roles: []auth.Kind{auth.ServiceRole}, Plans: []string{"gold"}}))
	addStreams(t)(app)
	s.url = serveApp(t, app)

	stream := s.openStream(events, s.Key(auth.Grant{}))
	s.setPolicy(plans + "projects: {PROJECT: {plan: free}}")
	must(t, awaitEnd(t, stream))
}

func TestStreams_EndWithTheApp(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	s.Protect(app)
	addStreams(t)(app)
	s.url = serveApp(t, app)
	key := s.Key(auth.Grant{})
	eventStream, socket := s.openStream(events, key), s.openStream(webSocket, key)

	testkit.Wait(t, func() { _ = app.Shutdown() }, "the app's shutdown")
	must(t, s.Close())
	must(t, awaitEnd(t, eventStream))
	_ = awaitEnd(t, socket)
	if got := s.audit.Count(`"ended_by":"shutdown"`); got != 2 {
		t.Errorf("got %d end events for the shutdown, want 2:\n%s", got, s.audit)
	}
}

func TestStreamedUploads_FollowTheRoute(t *testing.T) {
	t.Parallel()
	s := newSite(t, "routes: {/small: {buffer_body: false, max_body: 100KiB}, /buffered: {max_body: 4MiB}, /report: {buffer_body: false, lock: report}}")
	app := newApp(fiber.Config{StreamRequestBody: true})
	s.Protect(app)
	reading := make(chan struct{}, 10)
	app.Post("/*", func(c *fiber.Ctx) error {
		reading <- struct{}{}
		n, err := io.Copy(io.Discard, c.Context().RequestBodyStream())
		return errors.Join(err, c.JSON([]any{n, c.Request().Header.ContentLength(), c.Get("X-Volcano-User-Id"), c.Get("X-Volcano-Role")}))
	})
	s.url = serveApp(t, app)
	key := s.Key(auth.Grant{})

	for _, c := range []struct {
		path       string
		size       int
		want       string
		wantCalled int
	}{
		{path: "/small", size: 100 << 10, want: `[102400,-1,"","service_role"]`, wantCalled: 1},
		{path: "/small", size: 100<<10 + 1, want: "payload_too_large", wantCalled: 1},
		{path: "/buffered", size: 2 << 20, want: `[2097152,2097152,"","service_role"]`, wantCalled: 1},
		{path: "/buffered", size: 4<<20 + 1, want: "payload_too_large"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.url+c.path, io.MultiReader(strings.NewReader(strings.Repeat("x", c.size))))
		must(t, err)
		request.Header.Set("Authorization", "Bearer "+key)
		request.Trailer = http.Header{"X-Volcano-User-Id": {"forged"}, "X-Volcano-Role": {"forged"}}

		if got := readAll(t, s.do(request)); !strings.Contains(got, c.want) || len(reading) != c.wantCalled {
			t.Errorf("%d bytes to %s: got %s after %d handler calls, want %s after %d", c.size, c.path, got, len(reading), c.want, c.wantCalled)
		}
		for len(reading) > 0 {
			<-reading
		}
	}

	// The lease ends while the handler is reading.
	fence := s.fence("report", key)
	body, upload := io.Pipe()
	go func() {
		_, _ = io.WriteString(upload, "first part")
		<-reading
		s.want(http.StatusNoContent, "DELETE /locks/report", key)
		time.Sleep(200 * time.Millisecond) // a lease that was just confirmed isn't checked again
		_ = upload.Close()
	}()
	if got := readAll(t, s.open("POST /report", key, body, "X-Volcano-Fence", fence)); !strings.Contains(got, "lease_ended") {
		t.Errorf("upload that outlasts its lease: got %s, want lease_ended", got)
	}
}

func TestStreamedUploads_AreRecheckedAfterBuffering(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{StreamRequestBody: true})
	s.Protect(app)
	app.Post("/", sendOK)
	s.url = serveApp(t, app)

	body, upload := io.Pipe()
	go func() {
		_, _ = upload.Write(make([]byte, 24<<20)) // more than the sockets hold, so the request has been admitted
		s.setPolicy("routes: {/: {auth: deny}}")
		_ = upload.Close()
	}()
	if response := s.open("POST /", s.Key(auth.Grant{}), body); response.StatusCode != http.StatusForbidden {
		t.Errorf("upload to a route that was closed meanwhile: got status %d, want 403", response.StatusCode)
	}
}
