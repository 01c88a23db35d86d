package gateway_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestTimeoutHandler_GivesOneFailedEventAndFreesThePermit(t *testing.T) {
	t.Parallel()
	const policy = "default: {concurrent_requests: 1}\nroutes: {/: {auth: required, cost: 5}}"
	stream := func(c *fiber.Ctx) error {
		c.Context().SetBodyStreamWriter(func(*bufio.Writer) {})
		return nil
	}
	failed := bill{Requests: 1, Failed: 1}

	for _, c := range []struct {
		name       string
		handler    fiber.Handler
		isLate     bool // true if the timeout comes after the handler has returned, in middleware in front of the gateway
		wantStatus int
		wantBill   bill
	}{
		{name: "response", handler: sendOK, wantStatus: http.StatusGatewayTimeout, wantBill: failed},
		{name: "stream", handler: stream, wantStatus: http.StatusGatewayTimeout, wantBill: failed},
		{name: "late error", handler: func(*fiber.Ctx) error { return io.EOF }, isLate: true, wantStatus: http.StatusGatewayTimeout, wantBill: failed},
		{name: "late stream, already billed", handler: stream, isLate: true, wantStatus: http.StatusOK, wantBill: bill{Requests: 1, Credits: 5}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
				s, app := newSite(t, policy), newApp(fiber.Config{})
				waiting, timedOut := make(chan struct{}), make(chan struct{})
				waitIf := func(isNow bool, ctx *fiber.Ctx) {
					if isNow && ctx.Path() == "/slow" {
						close(waiting)
						<-timedOut
					}
				}

				app.Use(func(ctx *fiber.Ctx) error {
					defer waitIf(c.isLate, ctx)
					return ctx.Next()
				})
				add(s, app)
				app.Get("/", sendOK)
				app.Get("/slow", func(ctx *fiber.Ctx) error {
					waitIf(!c.isLate, ctx)
					return c.handler(ctx)
				})

				// This is what fasthttp.TimeoutHandler does, but without a clock, which a busy machine would upset.
				serve := app.Handler()
				app.Server().Handler = func(ctx *fasthttp.RequestCtx) {
					if string(ctx.Path()) != "/slow" {
						serve(ctx)
						return
					}
					go serve(ctx)
					<-waiting
					ctx.TimeoutError("too slow")
				}
				s.url = serveApp(t, app)

				id, key := uuid.NewString(), s.Key(auth.Grant{})
				s.want(http.StatusRequestTimeout, "GET /slow", key, "X-Volcano-Request-Id", id)
				close(timedOut)

				if got := testkit.Await(c.wantBill, func() bill { return s.billOf(s.Project) }); got != c.wantBill {
					t.Errorf("got the bill %+v, want %+v", got, c.wantBill)
				}
				testkit.Eventually(t, "the permit is free", func() bool { return s.open("GET /", key, nil).StatusCode == http.StatusOK })
				if events := s.events(id); len(events) != 1 || events[0].Status != c.wantStatus {
					t.Errorf("got the events %+v, want one with status %d", events, c.wantStatus)
				}
			})
		})
	}
}

func TestAdapters_RequestWithoutASocketIsServed(t *testing.T) {
	t.Parallel()
	client := &net.TCPAddr{IP: net.ParseIP("192.0.2.7")}
	for name, prepare := range map[string]func(*fasthttp.RequestCtx){
		"as for Lambda": func(c *fasthttp.RequestCtx) { c.Init(new(fasthttp.Request), client, silent{}) },
		"zero value":    func(c *fasthttp.RequestCtx) { c.SetRemoteAddr(client) },
		"HTTP2": func(c *fasthttp.RequestCtx) {
			c.Init(new(fasthttp.Request), client, silent{})
			c.Request.Header.SetProtocol("HTTP/2")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
				s, app := newSite(t, "routes: {/: {auth: required, max_body: 1KiB}}"), newApp(fiber.Config{})
				add(s, app)
				app.Post("/orders", sendOK)

				post := func(status int, target, key, body string) (requestID string) {
					t.Helper()
					var c fasthttp.RequestCtx
					prepare(&c)
					c.Request.Header.SetMethod(http.MethodPost)
					c.Request.SetRequestURI(target)
					c.Request.Header.Set("Authorization", "Bearer "+key)
					c.Request.Header.Set("X-Volcano-Lock-Token", uuid.NewString())
					c.Request.Header.Set("Prefer", "wait=1")
					c.Request.SetBodyString(body)

					if app.Handler()(&c); c.Response.StatusCode() != status {
						t.Errorf("POST %s: got status %d, want %d: %s", target, c.Response.StatusCode(), status, c.Response.Body())
					}
					return string(c.Response.Header.Peek("X-Volcano-Request-Id"))
				}

				key := s.Key(auth.Grant{})
				post(http.StatusCreated, "/locks/a/lease", key, `{"ttl_seconds": 600}`)
				began := time.Now()
				post(http.StatusConflict, "/locks/a/lease", key, `{"ttl_seconds": 600}`)
				if waited := time.Since(began); waited < time.Second/2 {
					t.Errorf("a request to wait for 1 second returned after %v", waited)
				}

				post(http.StatusUnauthorized, "/orders", "wrong", "")
				post(http.StatusRequestEntityTooLarge, "/orders", key, strings.Repeat("a", 2<<10))
				post(http.StatusOK, "https://api.example/orders?a=b", key, "{}")
				if events := s.events(post(http.StatusOK, "/orders", key, "{}")); len(events) != 1 || events[0].Client != "192.0.2.7" {
					t.Errorf("got the events %+v, want one with the client 192.0.2.7", events)
				}
			})
		})
	}
}
