// Package lockcmd implements the commands for locks and scheduled jobs: "gateway run", "gateway locks" and
// "gateway jobs".
package lockcmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/run"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
)

// Commands describes the commands, in the order of the manual.
var Commands = []cli.Command{
	{
		Name: "run", Args: "NAME -- COMMAND",
		Takes:     cli.Arguments{Required: []string{"lock name"}, Command: true},
		UsageCode: run.ExitFailed, // 2 could be mistaken for the wrapped command's own code
		Action:    cli.WithFlags((*runFlags).declare, runSupervised),
		Summary:   "run a command while holding a lock, so that only one machine runs it",
		Example:   "gateway run nightly-report --every 24h --timeout 2h -- ./report.sh",
		Details:   runDetails,
		Variables: append(slices.Clone(clientVariables), cli.Variable{Name: "LOCKS_HELD", Meaning: "locks held by a parent gateway run; set automatically"}),
	},
	{
		Name:      "locks",
		Action:    cli.WithFlags((*listFlags).declare, locksList),
		Summary:   "list held locks",
		Example:   "gateway locks --prefix import --older-than 1h",
		Variables: clientVariables,
	},
	{
		Name: "locks show", Args: "NAME", Suggest: suggestLocks,
		Takes:     cli.One("lock name"),
		Action:    cli.WithFlags((*showFlags).declare, locksShow),
		Summary:   "show who holds a lock",
		Example:   "gateway locks show nightly-report",
		Variables: clientVariables,
	},
	{
		Name: "locks free", Args: "NAME", Suggest: suggestLocks,
		Takes:     cli.One("lock name"),
		Action:    cli.WithFlags((*freeFlags).declare, locksFree),
		Summary:   "take a lock away from its holder",
		Example:   "gateway locks free nightly-report",
		Variables: clientVariables,
	},
	{
		Name:      "locks free-all",
		Action:    cli.WithFlags((*freeAllFlags).declare, locksFreeAll),
		Summary:   "free all of a project's locks directly in the store; stop its workers first",
		Example:   "gateway locks free-all --project " + cli.ExampleProject,
		Variables: slices.Concat([]cli.Variable{serverenv.StoreVariable, serverenv.NamesVariable, serverenv.RegistryVariable}, serverenv.StoreVariables),
	},
	{
		Name: "locks acquire", Args: "NAME", Suggest: suggestLocks,
		Takes:     cli.One("lock name"),
		Action:    cli.WithFlags((*acquireFlags).declare, locksAcquire),
		Summary:   "acquire a lock and save its lease to a file for later pipeline steps",
		Example:   "gateway locks acquire deploy --ttl 30m --wait 1h --save deploy.lease",
		Variables: clientVariables,
	},
	{
		Name: "locks renew", Args: "FILE",
		Takes:     cli.One("lease file"),
		Action:    cli.WithFlags((*renewFlags).declare, locksRenew),
		Summary:   "extend a lease saved by locks acquire",
		Example:   "gateway locks renew deploy.lease",
		Variables: clientVariables,
	},
	{
		Name: "locks release", Args: "FILE",
		Takes:     cli.One("lease file"),
		Action:    cli.NoFlags(locksRelease),
		Summary:   "release a lease saved by locks acquire; fails if the lease has ended",
		Example:   "gateway locks release deploy.lease",
		Variables: clientVariables,
	},
	{
		Name:      "jobs",
		Action:    cli.WithFlags((*jobsFlags).declare, jobsList),
		Summary:   "list scheduled jobs with their last runs, overdue ones first",
		Example:   "gateway jobs --overdue",
		Variables: adminclient.Variables,
	},
	{
		Name: "jobs forget", Args: "NAME",
		Takes:     cli.One("job name"),
		Action:    cli.NoFlags(jobsForget),
		Summary:   "stop watching a retired job",
		Example:   "gateway jobs forget nightly-report",
		Variables: clientVariables,
	},
	{
		Name:      "hold", // the child process of "gateway run"
		Takes:     cli.Arguments{Required: []string{"PID", "lock name"}, Command: true},
		UsageCode: run.ExitFailed,
		Action:    cli.WithFlags((*runFlags).declare, hold),
	},
}

var clientVariables = []cli.Variable{
	{Name: "LOCKS_URL", Meaning: "address of the gateway, or of several, separated by commas"},
	{Name: cli.KeyVariable, Meaning: "a key from gateway key create"},
	{Name: "LOCKS_KEY_FILE", Meaning: "file containing the key, instead of LOCKS_KEY"},
}

const runDetails = `
The command runs without a shell. It gets the lock name in LOCK_KEY and the
fencing token in LOCK_FENCING_TOKEN. It inherits LOCKS_KEY_FILE but not
LOCKS_KEY.

Exit codes:
  75        the lock is already held; --busy-exit changes this code
  123       the lock was lost, so the command was stopped
  124       --timeout stopped the command
  125       gateway run itself failed: for example, an invalid key or flag, or
            an outage that outlasted --wait
  126, 127  the command can't be run, doesn't exist, or is a shell builtin
  143       a signal interrupted a job (--every or --once), but the command
            exited with 0
  others    the command's own exit code, or 128 plus the number of the signal
            that killed it
`
