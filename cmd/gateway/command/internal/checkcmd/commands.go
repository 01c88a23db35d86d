// Package checkcmd implements the commands that look for problems. "gateway check" tests a gateway's settings and the
// servers they refer to, "gateway health" probes a running gateway, and "gateway status" prints all gateways' notices.
package checkcmd

import (
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name:      "check",
		Action:    cli.WithFlags((*checkFlags).declare, checkSetup),
		Summary:   "check the settings and the connections to the store, the registry and the upstream",
		Example:   "GATEWAY_JWT_SECRET_FILE=jwt-secret GATEWAY_STORE=redis://127.0.0.1:6379 gateway check --strict",
		Details:   checkDetails,
		Variables: serverenv.Variables,
	},
	{
		Name:      "health",
		Action:    cli.NoFlags(checkHealth),
		Summary:   "check that this gateway is ready to forward requests; for container probes",
		Example:   "GATEWAY_ADMIN_ADDR=:9090 gateway health",
		Variables: []cli.Variable{{Name: "GATEWAY_ADMIN_ADDR", Meaning: "admin listener of this gateway, as HOST:PORT"}},
	},
}

const checkDetails = `
Run this as the gateway's system user, because it creates missing files and
tables. It skips a local store that is in use and never contacts a certificate
authority. It fails if the gateway forwards nothing and the store would refuse
its workers' acquires.
`

// StatusCommands is separate from [Commands] because the manual lists it with the other monitoring commands.
var StatusCommands = []cli.Command{
	{
		Name:      "status",
		Action:    cli.WithFlags((*statusFlags).declare, showStatus),
		Summary:   "show what needs attention on any gateway; fails if it's urgent",
		Example:   "gateway status --quiet --admin 10.0.0.1:9090 --admin 10.0.0.2:9090",
		Details:   statusDetails,
		Variables: adminclient.Variables,
	},
}

const statusDetails = `
Exits with 1 if a notice is critical or no gateway responds. See
docs/reference/problems.md for the notice codes and the --json fields.
`
