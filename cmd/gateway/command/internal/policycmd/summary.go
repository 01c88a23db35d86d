package policycmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// maxSummarized caps the length of each list in the summary. Public paths and inherited fields are listed in full.
const maxSummarized = 50

// summarize prints a summary of the policy, so that its author can confirm that it was parsed as intended.
func summarize(env cli.Env, settings configs.Settings) error {
	pol := settings.Policy
	var issuers, projects []string
	for _, issuer := range pol.Issuers() {
		issuers = append(issuers, issuer.Name)
	}
	for _, id := range pol.IDs() {
		if project := pol.Project(id); project.Listed() {
			projects = append(projects, cmp.Or(spelling.Printable(project.Name), id.String()))
		}
	}

	out := table.NewText(env.Stdout)
	fmt.Fprintf(out, "valid policy for %d %s\n", pol.Projects(), humanize.Plural(pol.Projects(), "project"))
	fmt.Fprintf(out, "projects: %s\nplans: %s\nissuers: %s\n", joinNames(projects), joinNames(pol.Plans()), joinNames(issuers))
	if pol.DeniesUnlisted() {
		fmt.Fprintln(out, "unlisted projects: denied")
	}
	if pol.SendsPlan() {
		fmt.Fprintln(out, "the API gets each project's plan")
	}
	if pol.SendsRealIP() {
		fmt.Fprintln(out, "the API gets each client's address in X-Real-IP")
	}
	if pol.Compresses() {
		fmt.Fprintln(out, "the API's responses are compressed with gzip")
	}
	if headers := headerrules.DescribeFixed(pol); headers != "" {
		fmt.Fprintln(out, "response headers:", headers)
	}
	if pol.ResetsInSeconds() {
		fmt.Fprintln(out, "X-RateLimit-Reset is in seconds, except for locks")
	}
	if pol.NestsErrors() {
		fmt.Fprintln(out, "errors are nested, except for locks and the registry")
	}
	summarizeIPLists(out, pol)
	summarizeRoutes(out, routing.New(settings, pol).Routes())
	PrintFilters(out, env.Hooks, pol)
	return out.Flush()
}

// summarizeRoutes prints who each route admits, followed by the public paths.
func summarizeRoutes(out io.Writer, routes []*routing.Route) {
	fmt.Fprintln(out, "routes:")

	for i, r := range routes {
		name := r.Prefix
		source := fmt.Sprintf("line %d", r.Line)
		switch {
		case r.Prefix == "":
			name = "all other paths"
			source = "GATEWAY_PROXY_AUTH is " + r.Auth
		case r.AuthFrom == "":
			source += ", GATEWAY_PROXY_AUTH is " + r.Auth
		case r.AuthFrom != r.Prefix:
			source += ", auth from " + r.AuthFrom
		}

		if r.Unbilled {
			source += ", not billable"
		}
		if r.HasCost {
			source += fmt.Sprintf(", cost %d", r.Cost)
		}
		if r.CostField != "" {
			source += ", cost_field " + r.CostField
		}
		if r.IsLimited() {
			source += ", limited"
		}
		if len(r.LimitGroups) > 0 {
			source += ", groups [" + strings.Join(r.LimitGroups, ", ") + "]"
		}
		if limit := r.IPRequestsPerMinute.Value; limit > 0 && r.AdmitsUnauthenticated() {
			source += fmt.Sprintf(", %d per minute per IP address", limit)
		}
		if size := r.MaxBody.Value; size > 0 {
			source += ", bodies up to " + humanize.ExactSize(size)
		}
		if !r.BuffersBodies(false) {
			source += ", streams bodies"
		}
		if timeout := r.Timeout.Value; timeout > 0 {
			source += ", timeout " + humanize.Duration(timeout)
		}
		if r.CORS.Value != nil {
			source += ", CORS"
		}
		if names := r.Filters.Value; len(names) > 0 {
			source += ", filters [" + strings.Join(names, ", ") + "]"
		}
		if r.SendSecret {
			source += ", sends the secret"
		}
		if r.NoAlarm {
			source += ", no alarm"
		}

		if i < maxSummarized {
			fmt.Fprintf(out, "  %s\t%s\t%s\n", name, source, r.Admits())
		}
	}

	if more := len(routes) - maxSummarized; more > 0 {
		fmt.Fprintf(out, "  and %d more\n", more)
	}
	summarizeInherited(out, routes)
	PrintOpenPaths(out, routes)
}

// summarizeInherited lists the fields that each route inherits from another.
func summarizeInherited(out io.Writer, routes []*routing.Route) {
	heading := "inherited:\n"
	for _, r := range routes {
		var inherited []string
		for _, field := range r.Inherited() {
			inherited = append(inherited, fmt.Sprintf("%s: %s from %s", field.Field, field.Value, field.Source))
		}

		if len(inherited) > 0 {
			fmt.Fprintf(out, "%s  %s\t%s\n", heading, r.Prefix, strings.Join(inherited, "; "))
			heading = ""
		}
	}
}

// joinNames joins names with commas, truncating the list after maxSummarized entries.
func joinNames(names []string) string {
	if more := len(names) - maxSummarized; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxSummarized], ", "), more)
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// PrintOpenPaths lists the routes that don't require a credential. Project limits don't apply to unauthenticated requests.
func PrintOpenPaths(out io.Writer, routes []*routing.Route) {
	var names []string
	for _, r := range routes {
		if !r.NeedsCredential() {
			names = append(names, cmp.Or(r.Prefix, "all other paths"))
		}
	}
	fmt.Fprintln(out, "public paths:", cmp.Or(strings.Join(names, ", "), "none"))
}
