package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/routing"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/middleware"
	"github.com/project-locks/gateway/proxy"
)

// policyExplain is gateway policy explain. It prints up to three parts: who a credential belongs to, what happens to a
// request for a path, and the limits of a project.
func (p process) policyExplain(ctx context.Context, args []string) error {
	flags := p.flags("policy explain")
	project := flags.String("project", "", "show the limits of the project with this UUID or `name` (default: the credential's, or one that isn't listed)")
	path := flags.String("path", "", "show the route of this `path`, for example /orders/7")
	credential := flags.String("credential", "", "say whether this `key` or token gets in; - reads it from stdin, which keeps it out of the list of processes")
	data := flags.String("data", "", "use the secret and the registry that gateway dev created in this `folder`")
	file, err := cli.ParseArgument(flags, args, "path of the policy file")
	if err != nil {
		return err
	}
	if *data != "" {
		if _, err := os.Stat(filepath.Join(*data, registryName)); err != nil && !isSet(flags, "credential") {
			return errors.New("--data: has no effect without --credential, because the folder has no registry; add that, or remove it")
		}
		p.environ = withDataRegistry(p.environ, *data)
	}

	projects, err := p.readPolicy(ctx, file)
	if err != nil {
		return err
	}
	read := projects.policy
	if input.Clean(*project) == "" {
		*project = uuid.Nil.String()
	}
	id, err := projects.project(*project)
	if err != nil {
		return err
	}

	table := tabwriter.NewWriter(p.stdout, 0, 0, 2, ' ', 0)
	var from *sender
	if isSet(flags, "credential") {
		if from, err = p.identify(projects, *credential, file, *data); err != nil {
			return err
		}
		from.describe(table)
		id = cmp.Or(id, from.Project)
	}

	if *path != "" {
		if err := p.explainPath(table, read, input.Clean(*path), from); err != nil {
			return err
		}
	}

	explainProject(table, read, id)
	return table.Flush()
}

// explainPath prints what the gateway does with a request for target. from is nil if no credential was given.
func (p process) explainPath(table io.Writer, read *policy.Policy, target string, from *sender) error {
	path, _, _ := strings.Cut(target, "?")
	if !strings.HasPrefix(path, "/") {
		return errors.New("--path: must begin with /, as in /orders/7")
	}

	settings, err := p.forwardingSettings(read)
	if err != nil {
		return err
	}
	p.warn(p.mismatches(settings))

	defer fmt.Fprintln(table) // an empty line before the project's limits

	if settings.Registry.Scheme != "" && strings.HasPrefix(path+"/", "/registry/") {
		fmt.Fprintf(table, "Path %q is not forwarded: the gateway serves /registry itself, and only to a manager's key.\n", path)
		return nil
	}

	route, err := routing.New(settings, read).Find(path)
	if err != nil {
		_, _, response := proxy.Resolve(settings, path)
		fmt.Fprintf(table, "Path %q is not forwarded: %s\n", path, notForwarded(path, response))
		if from != nil && isForLocks(path) {
			fmt.Fprintln(table, from.atLocks())
		}
		return nil
	}

	if route.Auth == policy.AuthDeny {
		fmt.Fprintf(table, "Path %q is not forwarded: it gets 403, by route %s in line %d.\n", path, route.Prefix, route.Line)
		return nil
	}

	fmt.Fprintf(table, "Path %q is forwarded as %q\n", path, route.AppendTarget(nil, []byte(path)))
	explainRoute(table, route, input.Clean(p.environ["GATEWAY_UPSTREAM"]))
	if from != nil {
		fmt.Fprintln(table, from.atRoute(route))
	}
	return nil
}

// explainRoute prints a route's fields, each with its value and where that is set. standardUpstream is the value of
// GATEWAY_UPSTREAM.
func explainRoute(table io.Writer, route *routing.Route, standardUpstream string) {
	// row prints one field. If isGiven is true, the route itself sets the field, and is named in place of source.
	row := func(field, value string, isGiven bool, source string) {
		if isGiven {
			source = fmt.Sprintf("route %s, line %d", route.Prefix, route.Line)
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\n", field, value, source)
	}

	row("route", cmp.Or(route.Prefix, "none"), false, "longest prefix")
	if route.Requirement != nil {
		row("auth", "see below", true, "")
	} else {
		row("auth", route.Auth, route.Given.Auth != "", "GATEWAY_PROXY_AUTH")
	}

	if route.NeedsCredential() {
		source := "the default for its auth"
		if route.AdmitsBrowsers() {
			source = "GATEWAY_PROXY_PREFLIGHT"
		}
		row("preflight", route.Preflight, route.Given.Preflight != "", source)
	}

	if route.KeyScheme != "" {
		row("key_scheme", route.KeyScheme, true, "")
	}
	row("key_header", cmp.Or(route.KeyHeader, "none"), route.KeyHeader != "", "built in")
	if route.KeyQuery != "" {
		row("key_query", route.KeyQuery, true, "")
	}
	if route.KeyOnly {
		row("key_only", "true", true, "")
	}

	row("upstream", cmp.Or(strings.Join(route.Upstream, ","), standardUpstream, "not set here"), route.Upstream != nil, "GATEWAY_UPSTREAM")
	if route.StripPrefix {
		row("strip_prefix", "true", true, "")
	}
	if route.SendSecret {
		row("send_secret", "true", true, "")
	}
	if route.Unbilled {
		row("billable", "false", true, "")
	}
	if route.NoAlarm {
		row("alarm", "false", true, "")
	}
	if route.HasCost {
		row("cost", strconv.FormatInt(route.Cost, 10), true, "")
	}
	if route.CostHeader != "" {
		row("cost_header", route.CostHeader, true, "")
	}

	fmt.Fprintf(table, "Admitted: %s.\n", route.Admits())
	if route.Auth == configs.ProxyAuthOff {
		fmt.Fprintln(table, "No limit applies to this path: without authentication, requests have no project.")
	}
}

func isForLocks(path string) bool { return strings.HasPrefix(path+"/", "/locks/") }

// notForwarded says what happens to a request whose path has no route. err is the result of proxy.Resolve for the path.
func notForwarded(path string, err error) string {
	if problem, ok := errors.AsType[*middleware.Problem](err); ok {
		return fmt.Sprintf("it gets %d. %s", problem.Status, problem.Text)
	}
	if isForLocks(path) {
		return "the gateway serves /locks itself."
	}
	return "it gets 404. The upstream might take it for /locks or /registry, or for a path outside its base path."
}

// explainProject prints a project's limits, and where each is set. uuid.Nil stands for any project that isn't listed.
func explainProject(table io.Writer, read *policy.Policy, id uuid.UUID) {
	project := read.Project(id)
	switch {
	case project.Removed:
		fmt.Fprintf(table, "Project %s\n  gets 403, because it was removed from the registry\n", describeProject(read, id))
		return
	case project.Registered:
		fmt.Fprintln(table, strings.TrimSpace(fmt.Sprintf("Registered project %s %s", id, plain(project.Name))))
	case project.Listed():
		fmt.Fprintln(table, strings.TrimSpace(fmt.Sprintf("Project %s %s", id, project.Name)))
	case id == uuid.Nil:
		fmt.Fprintln(table, "Any project that isn't listed")
	default:
		fmt.Fprintf(table, "Project %s isn't listed\n", id)
	}

	if !project.Listed() && read.DeniesUnlisted() {
		fmt.Fprintln(table, "  gets 403, because unlisted_projects is deny")
		return
	}
	if project.Suspended {
		fmt.Fprintf(table, "  suspended\t%s\tproject\n", project.Suspension)
	}
	if project.Plan != "" {
		fmt.Fprintf(table, "  plan\t%s\tproject\n", plain(project.Plan))
	}

	for _, limit := range read.Explain(id) {
		fmt.Fprintf(table, "  %s\t%s\t%s\n", limit.Field, limit.Value, limit.Source)
	}
	for _, limit := range read.ExplainRoutes(project.Plan) {
		fmt.Fprintf(table, "  requests_per_minute at %s\t%s\t%s\n", limit.Field, limit.Value, limit.Source)
	}

	if project.BillingDay > 1 {
		month := usage.BillingMonth(project.BillingDay, time.Now())
		fmt.Fprintf(table, "Its month began on %s, and the next begins on %s, at midnight in UTC.\n",
			month.Start.Format(time.DateOnly), month.End.Format(time.DateOnly))
	}
}
