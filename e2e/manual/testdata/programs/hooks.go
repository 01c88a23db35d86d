package main

import (
	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/helmet"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
)

// fragment: hooks.md command.Main

var team string // stands in for a database

func openDatabase(configs.Settings) (stop func() error, err error) {
	team = "blue"
	return func() error { return nil }, nil
}

func addTeam(c *fiber.Ctx) error {
	c.Request().Header.Set("X-Team", team)
	return c.Next()
}

func onlyStaff(c *fiber.Ctx) error {
	if caller, _ := gateway.CallerOf(c); caller.UserID != "ada" {
		return fiber.ErrForbidden
	}
	return c.Next()
}
