package cli

import (
	"strings"

	"github.com/agnivade/levenshtein"
)

// closestCommand returns the command or command group that the user probably meant, or "" if none is close.
func (p Program) closestCommand(args []string) (name string) {
	closest := 3 // fewest typos so far; a command with 3 or more is never suggested
	for _, c := range p.Commands {
		typed := strings.Join(args[:min(len(args), len(strings.Fields(c.Name)))], " ")
		typos := levenshtein.ComputeDistance(typed, c.Name)
		isSimilar := typos < closest && typos <= len(typed)/2
		isOwnGroup := c.Name == args[0] // don't suggest "locks" for "locks shwo"
		if c.Summary != "" && isSimilar && !isOwnGroup {
			name = c.Name
			closest = typos
		}
	}

	if group, isPlural := strings.CutSuffix(args[0], "s"); name == "" && isPlural && p.isGroup(group) {
		return group
	}
	return name
}
