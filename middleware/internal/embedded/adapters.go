package embedded

import (
	"reflect"

	"github.com/gofiber/fiber/v2"
)

// An adapter for net/http or AWS Lambda never closes a request's user values, so the gateway can't wait for the status
// that the host sends. Instead, the outermost handler that it controls runs the host's error handler, as Fiber's logger
// does, and then reports the request.

// pendingReportsKey is the Locals key for a request's pendingReports.
type pendingReportsKey struct{}

// pendingReports holds the requests whose checkpoints have returned, but whose status can still change.
type pendingReports struct{ requests []*guardedRequest }

// reportAfter calls next. If an adapter delivered the request and no outer handler does the same, it then bills and audits
// the request. isOutermost is true if none of the host's middleware can be waiting for next's error.
func reportAfter(host *fiber.Ctx, isOutermost bool, next fiber.Handler) error {
	if hasServer(host.Context()) || host.Locals(pendingReportsKey{}) != nil {
		return next(host)
	}

	pending := &pendingReports{}
	host.Locals(pendingReportsKey{}, pending)
	status := fiber.StatusInternalServerError // reported if a handler panics
	defer func() {
		host.Context().RemoveUserValue(pendingReportsKey{})
		for _, g := range pending.requests {
			g.request.SetStatusCode(status)
			g.report()
		}
	}()

	err := next(host)
	awaitsStatus := err != nil && len(pending.requests) > 0

	// Handling the error hides it from earlier middleware, so leave it alone if the status is predictable.
	if awaitsStatus && (isOutermost || hasOwnErrorHandler(host.App())) {
		if host.App().ErrorHandler(host, err) != nil {
			_ = host.SendStatus(fiber.StatusInternalServerError) // Fiber does the same. SendStatus never fails.
		}
		err = nil
	}
	status = statusOf(host, err)
	return err
}

func hasOwnErrorHandler(app *fiber.App) bool {
	return reflect.ValueOf(app.Config().ErrorHandler).Pointer() != reflect.ValueOf(fiber.DefaultErrorHandler).Pointer()
}

// reportWithoutServer leaves the report to reportAfter. It reports immediately if reportAfter isn't running or the
// request timed out.
func (g *guardedRequest) reportWithoutServer() {
	if pending, ok := g.host.UserValue(pendingReportsKey{}).(*pendingReports); ok && !g.isTimedOut {
		pending.requests = append(pending.requests, g)
		return
	}
	g.report()
}
