package lockapi

import (
	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// headerGateways reports how many gateways the client lists.
const headerGateways = "X-Volcano-Gateways"

// listsGateways reports whether the client has several gateways to choose from.
func listsGateways(c *fiber.Ctx) bool {
	count := c.Get(headerGateways)
	return count != "" && count != "1"
}

// checkGateways refuses a client that lists several gateways if this one has a local store. The others can't share
// that store, so each of them would grant the same lock.
func (l Locks) checkGateways(c *fiber.Ctx) error {
	if _, isLocal := l.Lines.(backend.Local); !isLocal || !listsGateways(c) {
		return nil
	}
	return request.Invalid("The client lists several gateways, but this one has a local store, which can't be shared, so a lock could get two owners. " +
		"Give all workers the URL of one gateway, or move the gateways to one Redis or PostgreSQL store.")
}
