// Package storecmd implements the commands that back up, restore or migrate a gateway's data: "gateway store" and
// "gateway registry".
package storecmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name: "store copy", Args: "FROM TO",
		Takes:   twoURLs("two stores, each as a GATEWAY_STORE URL"),
		Action:  cli.WithFlags((*copyFlags).declare, storeCopy),
		Summary: "copy leases and usage to another store or a backup; stop the gateways first",
		Example: "gateway store copy bolt://gateway-data/locks.db env:NEW_STORE",
		Details: storeCopyDetails,
		Variables: slices.Concat([]cli.Variable{
			{Name: "NAME", Meaning: "URL of a store passed as env:NAME"},
			{Name: "GATEWAY_AUDIT_HISTORY", Meaning: "server that holds usage and the job and key lists, if they're kept outside the store"},
			{Name: "GATEWAY_STORE", Meaning: "the store that the history server belongs to; must equal FROM or TO"},
		}, serverenv.StoreVariables),
	},
	{
		Name: "registry import", Args: "FILE",
		Takes:   cli.One("policy file path"),
		Action:  cli.NoFlags(registryImport),
		Summary: "copy a policy file's projects and revocations into the registry",
		Example: "GATEWAY_REGISTRY=postgres://gateway@db/locks gateway registry import policy.yaml",
		Details: registryImportDetails,
		Variables: []cli.Variable{
			{Name: "GATEWAY_REGISTRY", Meaning: "the registry's database: a postgres:// or bolt:// URL"},
			{Name: "GATEWAY_REGISTRY_MANAGERS", Meaning: "the manager projects, which stay in the file"},
			standbyVariable,
		},
	},
	{
		Name: "registry copy", Args: "FROM TO",
		Takes:   twoURLs("two registries, each as a GATEWAY_REGISTRY URL"),
		Action:  cli.NoFlags(registryCopy),
		Summary: "copy a registry into an empty one",
		Example: "gateway registry copy bolt://gateway-data/registry.db env:NEW_REGISTRY",
		Details: registryCopyDetails,
		Variables: []cli.Variable{
			{Name: "NAME", Meaning: "URL of a registry passed as env:NAME"},
			{Name: "GATEWAY_STORE", Meaning: "where to look for running gateways"},
			{Name: "GATEWAY_AUDIT_HISTORY", Meaning: "where to look instead, if it's a separate server"},
			standbyVariable,
		},
	},
	{
		Name:      "registry accept",
		Action:    manager.Command(cli.NoFlags(registryAccept)),
		Summary:   "acknowledge that a restore lost registry changes; redo those changes first",
		Example:   "gateway registry accept",
		Variables: manager.Variables,
	},
}

var standbyVariable = cli.Variable{Name: "GATEWAY_POSTGRES_REQUIRE_STANDBY", Meaning: "whether to fail without a synchronous standby"}

const storeCopyDetails = `
The copy also includes the job and key lists, the revoked keys that the store
remembers and its record of the settings in use. It leaves out the registry.
`

const registryImportDetails = `
The import is atomic and idempotent. If the registry is a local file, stop its
gateway first.
`

const registryCopyDetails = `
Stop the gateways first. If one is running, the command still copies, but exits
with 1. Running it again adds the changes that TO is missing. To move without
downtime instead, ignore that error, and don't change any customer or key until
every gateway uses the new registry.
`
