// The filters command is the gateway extended with custom code. It authenticates users by session cookie, requires a
// recent login for /admin, and serves its own login and logout routes. It supports all of the gateway's subcommands.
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

// program describes the custom gateway. It runs for every subcommand, so it must not open resources; the Start hook does that.
func program(users *accounts) command.Program {
	return command.Program{
		FindCredential: users.find,
		Filters:        map[string]fiber.Handler{"helmet": newHelmet(), "team": addTeam, "recent-login": requireRecentLogin},
		FilterHeaders:  []string{"X-Team"},
		Start:          users.open,
	}
}
