// Package servecmd implements "gateway serve". It runs the gateway with the program's hooks and reports its state to systemd.
package servecmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the command.
var Commands = []cli.Command{
	{
		Name:      "serve",
		Action:    cli.NoFlags(serve),
		Summary:   "start the gateway with settings from the environment",
		Example:   "GATEWAY_JWT_SECRET_FILE=jwt-secret GATEWAY_STORE=redis://127.0.0.1:6379 gateway serve",
		Variables: serveVariables,
	},
}

var serveVariables = slices.Concat(serverenv.Variables, []cli.Variable{
	{Name: "GATEWAY_DOMAINS", Meaning: "domains to get TLS certificates for"},
	{Name: "NOTIFY_SOCKET", Meaning: "socket for reporting readiness or failure; set by systemd"},
	{Name: "JOURNAL_STREAM", Meaning: "if it matches stderr, warnings and errors are logged with journal priorities; set by systemd"},
})
