package ineffective

import (
	"fmt"
	"slices"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// Hooks returns warnings about mismatches between p and the embedding program's hooks. The filters argument holds the
// names of the filters that the program defines. [All] doesn't know those names, so it omits these warnings.
func Hooks(s configs.Settings, p *policy.Policy, filters []string, findsCredentials bool) []string {
	hasFilters := len(filters) > 0 || p.Sets("filters")
	if !hasFilters && !findsCredentials {
		return nil
	}

	f := finder{Settings: s, policy: p}
	forwarding := forwardingRoutes(s, p)
	f.missingFilters(forwarding, filters)

	for _, name := range filters {
		if !slices.ContainsFunc(forwarding, func(r *routing.Route) bool { return slices.Contains(r.Filters.Value, name) }) {
			f.warn(fmt.Sprintf("filter %q of this program", name), "it isn't used by any route that forwards requests; add it to a route's filters")
		}
	}
	if findsCredentials && !slices.ContainsFunc(forwarding, authenticates) {
		f.warn("FindCredential", "no forwarded request is authenticated; check each route's upstream and auth")
	}
	return f.warnings
}

// MissingFilters is like [Hooks] but warns only about filters that the program doesn't define.
func MissingFilters(s configs.Settings, p *policy.Policy, filters []string) []string {
	f := finder{Settings: s, policy: p}
	f.missingFilters(forwardingRoutes(s, p), filters)
	return f.warnings
}

func forwardingRoutes(s configs.Settings, p *policy.Policy) []*routing.Route {
	return slices.DeleteFunc(slices.Clone(routing.New(s, p).Routes()), func(r *routing.Route) bool { return !r.Forwards() })
}

// missingFilters warns once for each filter that a route uses but the program doesn't define.
func (f *finder) missingFilters(forwarding []*routing.Route, filters []string) {
	advice := "add it to the program's Filters, or correct the name"
	if len(filters) == 0 {
		advice = "run the Go program that defines the filter, or remove the field to forward these requests without the filter's checks"
	}

	known := slices.Clone(filters)
	for _, r := range forwarding {
		for _, name := range r.FiltersBeyond(known) {
			known = append(known, name)
			f.warnings = append(f.warnings, f.policy.Warning(r.Line, "routes."+r.Prefix,
				fmt.Sprintf("this program has no filter %s, so requests to every route that uses it get 500; %s", name, advice)))
		}
	}
	f.truncate(0)
}

// filters warns if a route's filters can never run, because neither that route nor any route that inherits them
// forwards requests.
func (f *finder) filters(r *routing.Route, forwarding []*routing.Route) {
	if r.Filters.From != r.Prefix || len(r.Filters.Value) == 0 || r.Forwards() {
		return
	}

	if !slices.ContainsFunc(forwarding, func(other *routing.Route) bool { return len(r.FiltersBeyond(other.Filters.Value)) == 0 }) {
		f.warnAt(r.Line, "filters of route "+r.Prefix, "no route with these filters forwards requests; "+
			"if the route should stay closed, remove its filters")
	}
}
