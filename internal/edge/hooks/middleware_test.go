package hooks_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/basicauth"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/compress"
	"github.com/gofiber/fiber/v2/middleware/csrf"
	"github.com/gofiber/fiber/v2/middleware/etag"
	"github.com/gofiber/fiber/v2/middleware/helmet"
	"github.com/gofiber/fiber/v2/middleware/idempotency"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/gofiber/fiber/v2/middleware/logger"
	"github.com/gofiber/fiber/v2/middleware/requestid"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestFiberMiddleware_WorksIfItOnlyNeedsRequestHeaders(t *testing.T) {
	t.Parallel()
	var lines testkit.Log
	all := filters{
		"helmet": helmet.New(), "requestid": requestid.New(), "csrf": csrf.New(),
		"basicauth": basicauth.New(basicauth.Config{Users: map[string]string{"a": "b"}}),
		"limiter":   limiter.New(limiter.Config{Max: 1, Expiration: time.Hour}),
		"logger":    logger.New(logger.Config{Output: &lines, Format: "${status} ${method} ${path}\n"}),
		"broken":    func(c *fiber.Ctx) error { _ = c.Next(); return http.ErrAbortHandler },
	}
	p := start(t, setup{
		Config: gateway.Config{Filters: all},
		policy: strings.ReplaceAll(routeEach("helmet-requestid", "basicauth", "limiter", "logger-csrf", "logger-broken"), "required", "off"),
	})

	wantHeaders(t, p.send("GET /helmet-requestid", "X-Request-Id: 7").want(200, "").Header, map[string]string{
		"X-Frame-Options": "SAMEORIGIN", "X-Request-Id": "7",
	})

	wantHeaders(t, p.send("GET /basicauth").want(401, "").Header, map[string]string{"WWW-Authenticate": "basic realm=Restricted"})
	p.send("GET /basicauth", "Authorization: Basic YTpi").want(200, "")

	wantHeaders(t, p.send("GET /limiter").want(200, "").Header, map[string]string{"X-RateLimit-Remaining": "0"})
	if wait := p.send("GET /limiter").want(429, "").Header.Get("Retry-After"); wait == "" {
		t.Error("the limiter's 429 has no Retry-After")
	}

	token := p.send("GET /logger-csrf").want(200, "").Cookies()[0].Value
	p.send("POST /logger-csrf", "Cookie: csrf_="+token, "X-Csrf-Token: "+token).want(200, "")
	p.forwarded()
	p.send("POST /logger-csrf", "Cookie: csrf_="+token).want(403, "refused")
	p.send("GET /logger-broken").want(500, "internal")
	p.wantNothingForwarded()

	if want := "200 GET /logger-csrf\n200 POST /logger-csrf\n403 POST /logger-csrf\n500 GET /logger-broken\n"; lines.String() != want {
		t.Errorf("the logger wrote %q, want %q", &lines, want)
	}
}

func TestFiberMiddleware_CannotReplayOrRewriteResponses(t *testing.T) {
	t.Parallel()
	all := filters{"cache": cache.New(), "idempotency": idempotency.New(), "etag": etag.New(), "compress": compress.New()}
	padding := strings.Repeat(" ", 1000)
	p := start(t, setup{
		Config: gateway.Config{Filters: all},
		policy: routeEach("cache", "idempotency", "etag", "compress"),
		api:    func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header.Get("X-Volcano-Key-Id"), padding) }, //nolint:gosec // no browser reads it
	})

	headers := []string{"X-Idempotency-Key: " + uuid.NewString(), "Accept-Encoding: gzip"}
	for line, replays := range map[string]bool{"GET /cache": true, "POST /idempotency": true, "GET /etag": false, "GET /compress": false} {
		for i, id := range []string{"first", "second"} {
			r := p.send(line, append(headers, "Authorization: Bearer "+mint(t, uuid.New(), id))...)
			if replays && i > 0 {
				r.want(500, "internal")
				continue
			}

			wantText(t, r.want(200, "").body, id+padding)
			wantHeaders(t, r.Header, map[string]string{"Etag": "", "Content-Encoding": ""})
		}
	}
}
