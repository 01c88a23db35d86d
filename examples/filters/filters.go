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
		ReferrerPolicy:            "same-origin",  // over HTTPS, Fiber's csrf needs the Referer
		CrossOriginResourcePolicy: "cross-origin", // lets other origins show the API's images
		CrossOriginEmbedderPolicy: "unsafe-none",  // lets the API's pages show images of other origins
	})
}

// addTeam tells the API the user's team. Clients can't send that header, because it's in FilterHeaders.
func addTeam(c *fiber.Ctx) error {
	teams := map[string]string{"ada": "engines"} // stands for your database
	if caller, ok := gateway.CallerOf(c); ok && caller.Project.String() == project && teams[caller.UserID] != "" {
		c.Request().Header.Set("X-Team", teams[caller.UserID])
	}
	return c.Next()
}

// loginTime is the key of the local in which accounts.find stores when the user logged in.
type loginTime struct{}

// requireRecentLogin refuses API keys and old sessions, so that a stolen one can do less harm.
func requireRecentLogin(c *fiber.Ctx) error {
	if loggedIn, ok := c.Locals(loginTime{}).(time.Time); !ok || time.Since(loggedIn) > 5*time.Minute {
		return fiber.NewError(fiber.StatusForbidden, "This path needs a login within the last five minutes.")
	}
	return c.Next()
}
