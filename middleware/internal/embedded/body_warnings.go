package embedded

import (
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/text/humanize"
)

// Warnings describes the recent refusals of buffered bodies that only an operator can fix.
func (e Handlers) Warnings() []string { return e.shared.spool.Warnings() }

// watchBodyLimit warns about each route whose max_body exceeds app's BodyLimit, now and after each reload. Fiber
// refuses such bodies before any middleware runs, so nothing else would show why.
func (e Handlers) watchBodyLimit(app *fiber.App) {
	config := app.Config()
	if config.StreamRequestBody { // BodyLimit then refuses nothing
		return
	}

	limit := int64(config.BodyLimit)
	if limit < 0 { // fasthttp then uses its default, which is the same as Fiber's
		limit = fiber.DefaultBodyLimit
	}

	e.routes() // ensures that the route table has been built
	e.shared.reloading.Lock()
	defer e.shared.reloading.Unlock()
	if !slices.Contains(e.shared.bodyLimits, limit) {
		e.shared.bodyLimits = append(e.shared.bodyLimits, limit)
		e.warnAboutBodyLimit(e.shared.routes.Load(), limit)
	}
}

func (e Handlers) warnAboutBodyLimit(routes *hostRoutes, limit int64) {
	for _, route := range routes.table.Routes() {
		if maxBody := route.MaxBody; maxBody.Value > limit && maxBody.From == route.Prefix {
			e.log().Warn("a route's max_body is higher than Fiber's BodyLimit, so bodies between the two get a 413 without a request id "+
				"or an audit event; raise BodyLimit in fiber.Config, or lower max_body",
				"route", route.Prefix, "max_body", humanize.ExactSize(maxBody.Value), "body_limit", humanize.ExactSize(limit))
		}
	}
}
