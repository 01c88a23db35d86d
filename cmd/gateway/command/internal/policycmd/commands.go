// Package policycmd implements "gateway policy", which checks and explains a policy file. It also holds the file's
// JSON Schema.
package policycmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name: "policy check", Args: "[FILE]",
		Takes:     cli.Arguments{Optional: 1},
		Action:    cli.WithFlags((*checkFlags).declare, policyCheck),
		Summary:   "check a policy file before you roll it out",
		Example:   "gateway policy check --strict policy.yaml",
		Variables: slices.Concat(routeVariables, []cli.Variable{fileVariable, serverenv.RegistryVariable, managersVariable}),
	},
	{
		Name: "policy explain", Args: "[FILE]",
		Takes:     cli.Arguments{Optional: 1},
		Action:    cli.WithFlags((*explainFlags).declare, policyExplain),
		Summary:   "show a path's route and authorization, and a project's limits",
		Example:   `echo "$KEY" | gateway policy explain policy.yaml --path /orders/7 --credential -`,
		Variables: slices.Concat(routeVariables, []cli.Variable{fileVariable, serverenv.RegistryVariable, managersVariable}, serverenv.SecretVariables, serverenv.KeySetVariables, serverenv.ClaimVariables),
	},
	{
		Name:    "policy schema",
		Action:  cli.NoFlags(policySchema),
		Summary: "print the policy file's JSON Schema for your editor",
		Example: "gateway policy schema >policy.schema.json",
	},
}

var (
	routeVariables = []cli.Variable{
		{Name: "GATEWAY_UPSTREAM", Meaning: "URL of the API behind the gateway"},
		{Name: "GATEWAY_PROXY_AUTH", Meaning: "authentication for paths without a rule"},
		{Name: "GATEWAY_PROXY_PREFLIGHT", Meaning: "whether CORS preflights are forwarded"},
	}
	fileVariable     = cli.Variable{Name: "GATEWAY_POLICY_FILE", Meaning: "policy file to use if FILE is omitted"}
	managersVariable = cli.Variable{Name: "GATEWAY_REGISTRY_MANAGERS", Meaning: "projects whose keys may change the registry"}
)
