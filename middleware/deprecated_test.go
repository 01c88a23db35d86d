package middleware

import (
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

func TestWriteError_WorksInAPlainApp(t *testing.T) {
	var c fasthttp.RequestCtx
	c.Request.SetRequestURI("/nowhere")
	fiber.New(fiber.Config{ErrorHandler: WriteError}).Handler()(&c)
	if c.Response.StatusCode() != fiber.StatusNotFound || len(c.Response.Header.Peek(HeaderRequestID)) == 0 {
		t.Errorf("GET /nowhere: got %s, want 404 with a request ID", &c.Response)
	}
}
