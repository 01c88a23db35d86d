package traffic

import (
	"fmt"
	"net/url"

	"github.com/project-locks/gateway/internal/health"
)

// minShutOut is how many projects have to be shut out to count as a problem. With fewer customers, all have to be.
const minShutOut = 3

// census counts the projects of the last minute.
type census struct {
	projects  [verdicts]int // number of projects with each verdict; refused ones count only if they're customers
	customers int           // number of projects that have recent usage, and are neither suspended nor removed
}

// count returns the number of projects that are shut out.
func (c census) count() int { return c.projects[Unlisted] + c.projects[WronglySigned] }

func (c census) isProblem() bool {
	return c.count() >= min(minShutOut, c.customers) && c.count() > c.projects[Admitted]
}

// problem names no project, because the id in a wrongly signed credential is a stranger's text.
func (c census) problem() health.Problem {
	cause := "mostly because the policy doesn't list them; check the last change of the policy file or the registry"
	status := "403"
	if c.projects[WronglySigned] > c.projects[Unlisted] {
		cause = "mostly because their credentials are wrongly signed; check whether a secret or a key set was replaced"
		status = "401"
	}

	return health.Problem{
		Title:   health.CustomersRefused,
		Details: fmt.Sprintf("%d of %d projects were refused in the last minute, %s", c.count(), c.count()+c.projects[Admitted], cause),
		Link:    auditLink(url.Values{"status": {status}}),
	}
}
