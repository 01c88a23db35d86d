package ineffective

import (
	"fmt"
	"slices"

	"github.com/project-locks/gateway/internal/edge/routing"
)

// suspensions warns if a project has "suspended: true" but a route still forwards its requests. If that is intended,
// the operator can write "suspended: partly", which has the same effect without the warning.
func (f *finder) suspensions(routes []*routing.Route) {
	open := slices.IndexFunc(routes, (*routing.Route).AdmitsSuspended)
	if open < 0 {
		return
	}

	before := len(f.warnings)
	for _, id := range f.policy.IDs() {
		if project := f.policy.Project(id); project.Suspension == "true" {
			text := fmt.Sprintf("suspended: true doesn't fully block the project, because %s still accepts its requests; "+
				"use \"suspended: fully\" to refuse them all, or \"suspended: partly\" to keep this behavior without the warning", routes[open].Name())
			f.warnings = append(f.warnings, f.policy.Warning(project.Line, "projects."+id.String(), text))
		}
	}
	f.truncate(before, "projects")
}
