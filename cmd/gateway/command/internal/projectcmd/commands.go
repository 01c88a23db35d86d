// Package projectcmd implements "gateway project", which manages the customers in a running gateway's registry, and
// "gateway usage", which prints projects' usage and bills.
package projectcmd

import (
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name:      "usage",
		Action:    cli.WithFlags((*usageFlags).declare, showUsage),
		Summary:   "show what each project has used, by day, hour or caller",
		Example:   "gateway usage --month last --csv",
		Variables: adminclient.Variables,
	},
	{
		Name: "project add", Args: "NAME [FIELD=VALUE...]",
		Takes:     cli.Trimmed(cli.AnyMore, "project name"),
		Action:    manager.Command(cli.WithFlags((*addFlags).declare, projectAdd)),
		Summary:   "register a customer and print its UUID",
		Example:   "ACME=$(gateway project add acme plan=free)",
		Details:   needsRegistry + projectAddDetails,
		Variables: manager.Variables,
	},
	{
		Name: "project set", Args: "NAME FIELD=VALUE...", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(cli.AnyMore, manager.ProjectArgument, "field to set"),
		Action:    manager.Command(cli.NoFlags(projectSet)),
		Summary:   "change a project's name, plan or limits; an empty value unsets a field",
		Example:   "gateway project set acme plan=pro requests_per_minute=5000 requests_per_day=",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "project suspend", Args: "NAME", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument),
		Action:    manager.Command(cli.WithFlags((*suspendFlags).declare, projectSuspend)),
		Summary:   "refuse all requests from a project",
		Example:   "gateway project suspend acme --partly",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "project resume", Args: "NAME", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument),
		Action:    manager.Command(cli.NoFlags(projectResume)),
		Summary:   "lift a project's suspension",
		Example:   "gateway project resume acme",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "project remove", Args: "NAME", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument),
		Action:    manager.Command(cli.NoFlags(projectRemove)),
		Summary:   "remove a project and permanently revoke its issued and adopted keys",
		Example:   "gateway project remove acme",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "project restore", Args: "UUID [FIELD=VALUE...]",
		Takes:     cli.Trimmed(cli.AnyMore, "project's UUID"),
		Action:    manager.Command(cli.WithFlags((*planFlags).declare, projectRestore)),
		Summary:   "bring back a removed project",
		Example:   "gateway project restore " + cli.ExampleProject + " name=acme plan=free",
		Details:   needsRegistry + projectRestoreDetails,
		Variables: manager.Variables,
	},
	{
		Name: "project show", Args: "NAME", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(0, manager.ProjectArgument),
		Action:    manager.Command(cli.WithFlags((*showFlags).declare, projectShow)),
		Summary:   "show a project's plan, usage, limits and keys",
		Example:   "gateway project show acme",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name:      "project list",
		Action:    manager.Command(cli.WithFlags((*listFlags).declare, projectList)),
		Summary:   "list registered projects",
		Example:   "gateway project list --json",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
	{
		Name: "project changes", Args: "[NAME]", Suggest: manager.SuggestProjects,
		Takes:     cli.Trimmed(1),
		Action:    manager.Command(cli.WithFlags((*changesFlags).declare, projectChanges)),
		Summary:   "show who changed what in the registry, and when",
		Example:   "gateway project changes acme",
		Details:   needsRegistry,
		Variables: manager.Variables,
	},
}

const needsRegistry = `
Requires a registry. Without one, define projects in the policy file and view
their limits with gateway policy explain. See docs/policy.md.
`

const projectAddDetails = `
FIELD is plan, billing_day, or a limit like requests_per_minute. The command
fails if the name is already taken. With --id, it's idempotent.
`

const projectRestoreDetails = `
The project gets only the fields that you give, so a suspension ends. To see
its former fields, run gateway project changes UUID. Its signed keys work
again, unless they were revoked by id. Its issued and adopted keys stay
revoked.
`
