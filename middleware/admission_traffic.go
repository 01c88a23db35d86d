package middleware

import (
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/health/traffic"
)

// traffic returns nil for an Admission that isn't part of a gateway.
func (a *Admission) traffic() *traffic.Watch {
	w, _ := a.Traffic.(*traffic.Watch)
	return w
}

// noteVerified notes whether the policy admits the project of a valid credential. It notes nothing about a project
// that is refused on purpose.
func (a *Admission) noteVerified(caller *Caller) {
	switch project := &caller.Policy; {
	case caller.Kind == auth.Platform:
		// It's anonymous, even if it names a project.
	case !project.Denied:
		a.traffic().Checked(caller.Project, traffic.Admitted)
	case !project.Suspended && !project.Removed:
		a.traffic().Checked(caller.Project, traffic.Unlisted)
	}
}
