package main

import (
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/helmet"

	"github.com/project-locks/gateway"
)

// newHelmet returns a filter that sets security headers.
func newHelmet() fiber.Handler {
	return helmet.New(helmet.Config{
		ReferrerPolicy:            "same-origin",  // Fiber's csrf middleware needs the Referer over HTTPS
		CrossOriginResourcePolicy: "cross-origin", // lets other origins show the API's images
		CrossOriginEmbedderPolicy: "unsafe-none",  // lets the API's pages show images from other origins
	})
}

// addTeam passes the user's team to the API in the X-Team header. Clients can't forge it, because the gateway strips
// the headers listed in FilterHeaders from incoming requests.
func addTeam(c *fiber.Ctx) error {
	teams := map[string]string{"ada": "engines"} // stand-in for your database
	if caller, ok := gateway.CallerOf(c); ok && caller.Project.String() == project && teams[caller.UserID] != "" {
		c.Request().Header.Set("X-Team", teams[caller.UserID])
	}
	return c.Next()
}

// loginTime is the Locals key under which accounts.find stores the user's login time.
type loginTime struct{}

// requireRecentLogin refuses API keys and old sessions to limit the damage from a stolen credential.
func requireRecentLogin(c *fiber.Ctx) error {
	if loggedIn, ok := c.Locals(loginTime{}).(time.Time); !ok || time.Since(loggedIn) > 5*time.Minute {
		return fiber.NewError(fiber.StatusForbidden, "This path needs a login within the last five minutes.")
	}
	return c.Next()
}
