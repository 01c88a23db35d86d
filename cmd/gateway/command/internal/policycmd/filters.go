package policycmd

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
)

// PrintFilters lists the filters that the policy uses.
func PrintFilters(out io.Writer, hooks cli.Hooks, from *policy.Policy) {
	var names []string
	for _, route := range from.Routes() {
		names = append(names, route.Filters.Value...)
	}

	label := "filters"
	if hooks.IsEmpty() {
		label = "filters that your Go program must provide, because gateway serve has none"
	}
	if slices.Sort(names); len(names) > 0 {
		fmt.Fprintf(out, "%s: %s\n", label, joinNames(slices.Compact(names)))
	}
}

// MissingFilters returns warnings about filters that the policy uses but the program doesn't provide. The stock binary
// never warns, because it may be checking a policy meant for a custom build.
//
// The opposite case, a filter that the policy doesn't use, gets no warning here. It's normal during a rollout, because
// a new filter is deployed before the policy that uses it.
func MissingFilters(hooks cli.Hooks, settings configs.Settings) []string {
	if hooks.IsEmpty() {
		return nil
	}
	return ineffective.MissingFilters(settings, settings.Policy, slices.Collect(maps.Keys(hooks.Filters)))
}
