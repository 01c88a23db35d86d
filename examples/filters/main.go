// Command filters is the gateway extended with custom code. It authenticates users by session cookie, requires a recent
// login for /admin, and serves its own login and logout routes. It supports all of the gateway's subcommands.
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

// program is called for every subcommand, so it leaves opening resources to Start.
func program(users *accounts) command.Program {
	return command.Program{
		FindCredential: users.find,
		Filters:        map[string]fiber.Handler{"helmet": newHelmet(), "team": addTeam, "recent-login": requireRecentLogin},
		FilterHeaders:  []string{"X-Team"},
		Start:          users.open,
	}
}
