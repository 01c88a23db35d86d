// Command app is a Fiber app behind Protect. TestCompareKeys also builds it against the previous release.
package main

import (
	"log"
	"os"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/stores"
)

func main() {
	g, err := gateway.New(gateway.Config{Env: os.Environ(), Stores: stores.FromSettings, Registry: stores.Registry})
	if err != nil {
		log.Fatal(err)
	}

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	g.Protect(app)
	app.Get("/", func(c *fiber.Ctx) error { return c.SendString("Hello") })
	log.Fatal(app.Listen(os.Getenv("APP_ADDR")))
}
