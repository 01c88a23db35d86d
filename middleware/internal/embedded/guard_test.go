package embedded

import (
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestGuard_KeepsRequestIDSetByTheHostApp(t *testing.T) {
	for _, keepsSpelling := range []bool{false, true} {
		app := fiber.New(fiber.Config{DisableHeaderNormalizing: keepsSpelling})
		host := app.AcquireCtx(&fasthttp.RequestCtx{})
		if keepsSpelling {
			host.Response().Header.DisableNormalizing()
		}
		host.Set("X-Request-ID", "app-7")

		check := &checkpoint{Handlers: Handlers{shared: &hostState{}}}
		g := &guardedRequest{first: check, request: requesttest.RequestFrom("192.0.2.1", &request.Record{Event: audit.Event{RequestID: "id", Operation: audit.Forward}})}
		if err := g.refuse(host, request.Forbidden("No.")); err != nil {
			t.Fatal(err)
		}
		requesttest.WantIDs(t, &host.Response().Header, "app-7", "id")
	}
}
