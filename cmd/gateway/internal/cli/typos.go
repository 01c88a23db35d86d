package cli

import (
	"strings"

	"github.com/project-locks/gateway/internal/setup/input"
)

// closestCommand returns the command that was probably meant, or "".
func (p Program) closestCommand(args []string) (name string) {
	closest := 3 // more typos than that are another word
	for _, c := range p.Commands {
		typed := strings.Join(args[:min(len(args), len(strings.Fields(c.Name)))], " ")
		if typos := input.Distance(typed, c.Name); c.Does != "" && typos < closest && typos <= len(typed)/2 {
			name, closest = c.Name, typos
		}
	}
	return name
}
