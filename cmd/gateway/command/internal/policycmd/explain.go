package policycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// explainFlags holds the flags of "gateway policy explain".
type explainFlags struct {
	set        *pflag.FlagSet
	project    string
	path       string
	credential string
	address    string
	data       string
}

func (f *explainFlags) declare(flags *pflag.FlagSet) {
	f.set = flags
	flags.StringVar(&f.project, "project", "", "show the limits of the project with this UUID or `name` (default: the credential's project, or else the limits for unlisted projects)")
	flags.StringVar(&f.path, "path", "", "show the route for this `path`, for example /orders/7 or 'POST /orders' (default method: GET)")
	flags.StringVar(&f.credential, "credential", "", "check whether this `key` or token is allowed; - reads it from stdin, which keeps it out of the process list")
	flags.StringVar(&f.address, "ip", "", "check whether blocked_ips and allowed_ips allow a client with this `address`")
	flags.StringVar(&f.data, "data", "", "use the secret and the registry that gateway dev created in this `directory`")
}

// policyExplain implements "gateway policy explain". It prints up to three sections: who a credential belongs to, how a
// request for a path is handled, and a project's limits.
func policyExplain(ctx context.Context, env cli.Env, f explainFlags, args []string) error {
	file, err := policyPath(env, args)
	if err != nil {
		return err
	}
	if f.data != "" {
		if _, err := os.Stat(filepath.Join(f.data, devdata.RegistryName)); err != nil && !f.set.Changed("credential") {
			return errors.New("--data: has no effect without --credential because the directory has no registry; add --credential or remove --data")
		}
		env.Environ = devdata.WithRegistry(env.Environ, f.data)
	}

	var ip netip.Addr
	if f.set.Changed("ip") {
		if ip, err = parseIP(f.address); err != nil {
			return err
		}
	}

	projects, err := readPolicy(ctx, env, file)
	if err != nil {
		return err
	}
	pol := projects.Policy
	if input.Clean(f.project) == "" {
		f.project = uuid.Nil.String()
	}
	id, err := projects.Find(f.project)
	if err != nil {
		return err
	}

	out := table.NewText(env.Stdout)
	var from *sender
	if f.set.Changed("credential") {
		from, err = identify(ctx, env, projects, f.credential, file, f.data)
		if err = cmp.Or(err, cli.CheckInterrupted(ctx)); err != nil {
			return err
		}
		from.describe(out)
		id = cmp.Or(id, from.Project)
	}

	lists := newIPCheck(ip, pol, id, from)
	if f.path != "" {
		if err := explainPath(env, out, pol, input.Clean(f.path), pol.Project(id).Plan, from, lists); err != nil {
			return err
		}
	} else if ip.IsValid() {
		lists.explain(out, nil)
		fmt.Fprint(out, "To check a route's allowed_ips too, add --path.\n\n")
	}

	explainProject(out, pol, id, table.LimitFormat{IsForTerminal: table.IsTerminal(env.Stdout)})
	return out.Flush()
}

// explainProject prints a project's limits and where each one is set. uuid.Nil means any unlisted project.
func explainProject(out io.Writer, pol *policy.Policy, id uuid.UUID, limits table.LimitFormat) {
	project := pol.Project(id)
	switch {
	case project.Removed:
		fmt.Fprintf(out, "Project %s\n  gets 403, because it was removed from the registry\n", projectlookup.Describe(pol, id))
		return
	case project.Registered:
		fmt.Fprintln(out, strings.TrimSpace(fmt.Sprintf("Registered project %s %s", id, spelling.Printable(project.Name))))
	case project.Listed():
		fmt.Fprintln(out, strings.TrimSpace(fmt.Sprintf("Project %s %s", id, project.Name)))
	case id == uuid.Nil:
		fmt.Fprintln(out, "Any project that isn't listed")
	default:
		fmt.Fprintf(out, "Project %s isn't listed\n", id)
	}

	if !project.Listed() && pol.DeniesUnlisted() {
		fmt.Fprintln(out, "  gets 403, because unlisted_projects is deny")
		return
	}
	if project.Suspended {
		fmt.Fprintf(out, "  suspended\t%s\tproject\n", project.Suspension)
	}
	if project.AllowedIPs != nil {
		fmt.Fprintf(out, "  allowed_ips\t%s\tproject\n", project.AllowedIPs)
	}
	if project.Plan != "" {
		fmt.Fprintf(out, "  plan\t%s\tproject\n", spelling.Printable(project.Plan))
	}

	for _, limit := range pol.Explain(id) {
		fmt.Fprintf(out, "  %s\t%s\t%s\n", limit.Field, limits.Value(limit.Field, limit.Value), limit.Source)
	}
	for _, limit := range pol.ExplainRouteLimits(project.Plan) {
		fmt.Fprintf(out, "  %s\t%s\t%s\n", limit.Label(), limits.Value(limit.Field, limit.Value), limit.Source)
	}

	if project.HasUnknownPlan {
		fmt.Fprintln(out, "The policy doesn't define its plan, so its API requests get 503. Only its lock requests are served.")
	}
	if project.BillingDay > 1 {
		month := usage.BillingMonth(project.BillingDay, time.Now())
		fmt.Fprintf(out, "Its billing month began on %s, and the next begins on %s, at midnight UTC.\n",
			month.Start.Format(time.DateOnly), month.End.Format(time.DateOnly))
	}
}
