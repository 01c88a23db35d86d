// Command filters is the gateway program with code of its own. It admits users by a session cookie, wants a recent login
// for /admin, and has its own routes for logging in and out. It has all commands of the gateway.
package main

import (
	"cmp"
	"os"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/cmd/gateway/command"
)

func main() {
	users := &accounts{password: os.Getenv("ADA_PASSWORD"), port: cmp.Or(os.Getenv("ACCOUNT_PORT"), "3001")}
	command.Main(program(users))
}

// program runs for every command, so it opens nothing. That is left to Start.
func program(users *accounts) command.Program {
	return command.Program{
		FindCredential: users.find,
		Filters:        map[string]fiber.Handler{"helmet": newHelmet(), "team": addTeam, "recent-login": requireRecentLogin},
		FilterHeaders:  []string{"X-Team"},
		Start:          users.open,
	}
}
