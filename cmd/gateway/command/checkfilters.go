package command

import (
	"fmt"
	"io"
	"slices"

	"github.com/project-locks/gateway/configs/policy"
)

// printFilters lists the filters that a policy names. A check can't tell whether the program that will serve it has them.
func printFilters(out io.Writer, from *policy.Policy) {
	var names []string
	for _, route := range from.Routes() {
		names = append(names, route.Filters.Value...)
	}

	if slices.Sort(names); len(names) > 0 {
		fmt.Fprintf(out, "filters that your Go program needs, and gateway serve lacks: %s\n", listed(slices.Compact(names)))
	}
}
