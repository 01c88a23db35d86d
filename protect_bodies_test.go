package gateway_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

const mib = 1 << 20

// eachStreamingApp runs a test for Protect, and for Handler with a guard, in an app with StreamRequestBody.
func eachStreamingApp(t *testing.T, policy string, test func(t *testing.T, s *site, app *fiber.App)) {
	for _, entry := range []string{"Protect", "Guard"} {
		t.Run(entry, func(t *testing.T) {
			t.Parallel()
			s, app := newSite(t, policy), newApp(fiber.Config{StreamRequestBody: true})
			if entry == "Protect" {
				s.Protect(app)
			} else {
				app.Use(s.Handler(), s.Guard())
			}
			test(t, s, app)
		})
	}
}

// sendRaw writes a request such as "POST /a" to a new connection. The body isn't made to match the headers, which are
// name-value pairs.
func (s *site) sendRaw(line, key, body string, headers ...string) *net.TCPConn {
	s.t.Helper()
	address, err := net.ResolveTCPAddr("tcp", strings.TrimPrefix(s.url, "http://"))
	must(s.t, err)
	conn, err := net.DialTCP("tcp", nil, address)
	must(s.t, err)
	s.t.Cleanup(func() { _ = conn.Close() })
	must(s.t, conn.SetDeadline(time.Now().Add(time.Minute)))

	var head strings.Builder
	fmt.Fprintf(&head, "%s HTTP/1.1\r\nHost: localhost\r\n", line)
	if key != "" {
		fmt.Fprintf(&head, "Authorization: Bearer %s\r\n", key)
	}
	for pair := range slices.Chunk(headers, 2) {
		fmt.Fprintf(&head, "%s: %s\r\n", pair[0], pair[1])
	}

	_, err = io.WriteString(conn, head.String()+"\r\n"+body)
	must(s.t, err)
	return conn
}

// sendPart sends a part of a body of 20 MiB and stops sending. It closes only its own side, so it can see the response.
func (s *site) sendPart(line, key, part string, isChunked bool, headers ...string) *http.Response {
	s.t.Helper()
	framing := []string{"Content-Length", fmt.Sprint(20 * mib)}
	if isChunked {
		framing = []string{"Transfer-Encoding", "chunked"}
		part = chunkOf(part)
	}

	conn := s.sendRaw(line, key, part, append(framing, headers...)...)
	must(s.t, conn.CloseWrite())
	return readResponse(s.t, conn)
}

func chunkOf(text string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(text), text) }

func readResponse(t *testing.T, conn net.Conn) *http.Response {
	t.Helper()
	reader := bufio.NewReader(conn)
	for {
		response, err := http.ReadResponse(reader, nil)
		must(t, err)
		if response.StatusCode != http.StatusContinue { // the proxy's test for whether the client is still there
			return response
		}
	}
}

func TestStreamedUploads_HandlerNeverTakesAPartForTheWhole(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "routes: {/streamed: {buffer_body: false}, /buffered: {buffer_body: true}}", func(t *testing.T, s *site, app *fiber.App) {
		reads := make(chan error, 1)
		app.All("/*", func(c *fiber.Ctx) error {
			_, err := io.Copy(io.Discard, c.Context().RequestBodyStream())
			reads <- err
			return nil
		})
		s.url = serveApp(t, app)
		key, part, resumable := s.Key(auth.Grant{}), strings.Repeat("x", 2*mib), []string{"Upload-Offset", "0"}

		for _, c := range []struct {
			line       string
			headers    []string
			isChunked  bool
			isStreamed bool
		}{
			{line: "PUT /default"},
			{line: "PUT /default", isChunked: true},
			{line: "PUT /streamed", isStreamed: true},
			{line: "PATCH /default", headers: resumable, isStreamed: true},
			{line: "PATCH /buffered", headers: resumable},
		} {
			s.sendPart(c.line, key, part, c.isChunked, c.headers...)
			if ran := len(reads) > 0; ran != c.isStreamed {
				t.Errorf("2 of 20 MiB, %+v: the handler ran: got %t, want %t", c, ran, c.isStreamed)
			}
			if len(reads) == 0 {
				continue
			}
			if err := <-reads; !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("reading 2 of 20 MiB, %+v: got %v, want io.ErrUnexpectedEOF", c, err)
			}
		}
	})
}

func TestStreamedUploads_ReadTimeoutIsNotHiddenByBody(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "routes: {/: {buffer_body: false}}", func(t *testing.T, s *site, app *fiber.App) {
		app.Post("/", func(c *fiber.Ctx) error {
			return errors.Join(c.Context().Conn().SetReadDeadline(time.Now()), c.Send(c.Body()))
		})
		s.url = serveApp(t, app)

		conn := s.sendRaw("POST /", s.Key(auth.Grant{}), strings.Repeat("x", 8<<10), "Content-Length", fmt.Sprint(mib))
		if response := readResponse(t, conn); response.StatusCode != http.StatusRequestTimeout {
			t.Errorf("a stalled upload: got status %d, want 408", response.StatusCode)
		}
	})
}

func TestStreamedUploads_TooLargeForTheDiskGetsAWarning(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "{}", func(t *testing.T, s *site, app *fiber.App) {
		app.Post("/", sendOK)
		s.url = serveApp(t, app)

		conn := s.sendRaw("POST /", s.Key(auth.Grant{}), strings.Repeat("x", 8<<10), "Content-Length", fmt.Sprint(1<<60))
		if response := readResponse(t, conn); response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("a body of 1 EiB: got status %d, want 413", response.StatusCode)
		}

		recorder := httptest.NewRecorder()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/gateways", nil)
		if s.Admin().ServeHTTP(recorder, request); !strings.Contains(recorder.Body.String(), "free space in TMPDIR") {
			t.Errorf("GET /gateways: got %s, want a warning about TMPDIR", recorder.Body)
		}
	})
}

func TestStreamedUploads_CompleteBodiesArriveIntact(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "routes: {/streamed: {buffer_body: false}}", func(t *testing.T, s *site, app *fiber.App) {
		app.Post("/*", func(c *fiber.Ctx) error { return c.Send(c.Body()) })
		s.url = serveApp(t, app)

		var text strings.Builder
		for i := 0; text.Len() < 5*mib; i++ {
			fmt.Fprintln(&text, i)
		}

		for _, path := range []string{"/streamed", "/buffered"} {
			for _, size := range []int{0, 1, 8 << 10, 8<<10 + 1, 5 * mib} { // fasthttp reads 8 KiB ahead, and BodyLimit is 4 MiB
				body := text.String()[:size]
				if got := readAll(t, s.open("POST "+path, s.Key(auth.Grant{}), strings.NewReader(body))); got != body {
					t.Errorf("%d bytes to %s: got %d back (%.80q), want the same bytes", size, path, len(got), got)
				}
			}
		}
	})
}

func TestStreamedUploads_BufferingCountsAsTheAppsTime(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "{}", func(t *testing.T, s *site, app *fiber.App) {
		app.Post("/", sendOK)
		s.url = serveApp(t, app)
		const pause = 200 * time.Millisecond

		part := strings.Repeat("x", 24*mib) // more than the sockets hold, so the gateway is reading before the pause begins
		conn := s.sendRaw("POST /", s.Key(auth.Grant{}), part, "Content-Length", fmt.Sprint(len(part)+1))
		time.Sleep(pause)
		_, err := io.WriteString(conn, "x")
		must(t, err)

		event := s.events(readResponse(t, conn).Header.Get(headerRequestID))[0]
		if event.UpstreamMS < float64(pause.Milliseconds()) {
			t.Errorf("an upload that paused for %s: got upstream_ms %v, want it to include the pause", pause, event.UpstreamMS)
		}
	})
}

func TestStreamedUploads_EarlierMiddlewareMayReadTheBody(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{StreamRequestBody: true})
	app.Use(func(c *fiber.Ctx) error {
		_, err := io.Copy(io.Discard, c.Context().RequestBodyStream())
		return errors.Join(err, c.Next())
	})
	s.Protect(app)
	app.Post("/", sendOK)
	app.Post("/again", func(c *fiber.Ctx) error { return c.Send(c.Body()) })
	s.url = serveApp(t, app)

	for _, size := range []int{1, 2 * mib} {
		for path, want := range map[string]int{"/": http.StatusOK, "/again": http.StatusBadRequest} {
			response := s.open("POST "+path, s.Key(auth.Grant{}), strings.NewReader(strings.Repeat("x", size)))
			if response.StatusCode != want {
				t.Errorf("%d bytes to %s, which middleware has read: got status %d, want %d", size, path, response.StatusCode, want)
			}
		}
	}
}

func TestStreamedUploads_BufferFailsOnceTheClientHasLeft(t *testing.T) {
	t.Parallel()
	const policy = "default: {concurrent_requests: 1}"
	eachStreamingApp(t, policy, func(t *testing.T, s *site, app *fiber.App) {
		resume, reads := make(chan struct{}), make(chan error, 1)
		app.Get("/", sendOK)
		app.Post("/", func(c *fiber.Ctx) error {
			body := c.Context().RequestBodyStream()
			c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
				_, _ = io.CopyN(w, body, 100)
				_ = w.Flush()
				<-resume
				_, err := io.Copy(io.Discard, body)
				reads <- err
			})
			return nil
		})
		s.url = serveApp(t, app)
		key := s.Key(auth.Grant{})

		conn := s.sendRaw("POST /", key, strings.Repeat("x", 2*mib), "Content-Length", fmt.Sprint(2*mib))
		readResponse(t, conn)
		must(t, conn.Close())
		testkit.Eventually(t, "the stream's permit is free", func() bool { return s.open("GET /", key, nil).StatusCode == http.StatusOK })
		must(t, s.Close()) // waits until the stream has released everything else too

		close(resume)
		if err := testkit.Receive(t, reads, "the stream's read"); err == nil {
			t.Error("reading the rest of a discarded body: got a clean end, want an error")
		}
	})
}

func TestStreamedUploads_RefusalOfAChunkedBodyClosesTheConnection(t *testing.T) {
	t.Parallel()
	eachStreamingApp(t, "{}", func(t *testing.T, s *site, app *fiber.App) {
		app.Post("/", sendOK)
		s.url = serveApp(t, app)
		body := chunkOf(strings.Repeat("x", 24*mib)) + chunkOf("") // more than the sockets hold, and sent before the client reads

		for _, line := range []string{"POST /", "POST /locks/a/lease"} {
			response := readResponse(t, s.sendRaw(line, "", body, "Transfer-Encoding", "chunked"))
			if response.StatusCode != http.StatusUnauthorized || !response.Close {
				t.Errorf("%s without a key: got status %d and %v, want 401 and Connection: close", line, response.StatusCode, response.Header)
			}
		}

		lease := io.MultiReader(strings.NewReader(`{"ttl_seconds": 60}`))
		response := s.open("POST /locks/a/lease", s.Key(auth.Grant{}), lease, "X-Volcano-Lock-Token", s.Project.String())
		if response.StatusCode != http.StatusCreated || response.Close {
			t.Errorf("a chunked acquire: got status %d and Close %t, want 201 on an open connection", response.StatusCode, response.Close)
		}
	})
}

func TestBodyLimit_BelowMaxBodyGetsAWarning(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		config fiber.Config
		want   int
	}{
		"default":           {want: 1},
		"equal to max_body": {config: fiber.Config{BodyLimit: 8 * mib}},
		"streamed bodies":   {config: fiber.Config{StreamRequestBody: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachEntry(t, c.config, func(t *testing.T, s *site, app *fiber.App) {
				const policy = "routes: {/: {auth: required, max_body: 1MiB}, /%s: {max_body: 8MiB}}"
				s.setPolicy(fmt.Sprintf(policy, "photos"))
				app.Get("/", s.Guard(), sendOK)
				s.url = serveApp(t, app)

				for _, route := range []string{"/photos", "/videos"} {
					s.want(http.StatusOK, "GET /", s.Key(auth.Grant{}))
					s.want(http.StatusOK, "GET /", s.Key(auth.Grant{}))
					warnings := func() int { return s.log.Count("route=" + route + " max_body=8MiB") }
					if got := testkit.Await(c.want, warnings); got != c.want {
						t.Errorf("got %d warnings about %s, want %d:\n%s", got, route, c.want, s.log)
					}
					s.setPolicy(fmt.Sprintf(policy, "videos"))
				}
			})
		})
	}
}
