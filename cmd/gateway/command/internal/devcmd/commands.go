// Package devcmd implements "gateway dev", which runs a gateway from a single directory and prints commands to try.
package devcmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the command.
var Commands = []cli.Command{
	{
		Name:      "dev",
		Action:    cli.WithFlags((*devFlags).declare, dev),
		Summary:   "start a gateway with a local store and print commands to try",
		Example:   "GATEWAY_UPSTREAM=http://127.0.0.1:3000 gateway dev",
		Details:   devDetails,
		Variables: append(slices.Clone(serverenv.Variables), cli.Variable{Name: "NO_COLOR, TERM", Meaning: "whether requests are printed in color"}),
	},
}

const devDetails = `
Creates a secret, a store, a registry and a key in gateway-data/. The key's
project manages the registry, so that project can't be a customer.
`
