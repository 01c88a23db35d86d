package registry

import (
	"slices"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

// Policy returns the policy file combined with the registered projects. The result reflects later registry changes, and
// the same pointer is returned until the file changes.
func (r *Registry) Policy() *policy.Policy { return r.fileView().combined }

// PolicyVersion returns a comparable value that changes whenever the contents of Policy change.
func (r *Registry) PolicyVersion() any { return [2]any{r.config.File(), r.lastChange()} }

// View returns the registered projects, for combining with a version of the policy file other than the current one.
func (r *Registry) View() policy.Registry { return policyView{r} }

// fileView is what the Registry derives from one version of the policy file.
type fileView struct {
	file     *policy.Policy
	combined *policy.Policy
	named    func() namedProjects
}

func (r *Registry) fileView() *fileView {
	if view := r.file.Load(); view != nil && view.file == r.config.File() {
		return view
	}

	r.fileMu.Lock()
	defer r.fileMu.Unlock()
	file := r.config.File()
	if view := r.file.Load(); view != nil && view.file == file {
		return view
	}

	view := &fileView{file: file, combined: file.WithRegistry(r.View()), named: sync.OnceValue(func() namedProjects { return namedIn(file) })}
	r.file.Store(view)
	return view
}

// canAdmitAlone reports whether the policy file alone is enough to admit a project's requests. An entry with only
// allowed_ips isn't enough. Such a project is usually defined in the registry and is in the file only because the
// registry can't store allowlists.
func (v *fileView) canAdmitAlone(id uuid.UUID) bool {
	entry := v.file.Project(id)
	return v.named().privileged[id] || (entry.Listed() && !entry.HasOnlyAllowedIPs)
}

// namedProjects indexes the projects that a policy file mentions.
type namedProjects struct {
	listed     []uuid.UUID        // the projects with an entry, in order
	privileged map[uuid.UUID]bool // the projects referenced by a route or an issuer
	projects   map[uuid.UUID]bool // both of the above
	names      nameIndex          // names of the listed projects
}

func namedIn(file *policy.Policy) namedProjects {
	n := namedProjects{privileged: map[uuid.UUID]bool{}, projects: map[uuid.UUID]bool{}, names: nameIndex{}}
	for _, id := range file.IDs() {
		if project := file.Project(id); project.Listed() {
			n.listed = append(n.listed, id)
			n.projects[id] = true
			n.names.add(project.Name, id)
		}
	}

	var privileged []uuid.UUID
	for _, route := range file.Routes() {
		if route.Requirement != nil {
			privileged = append(privileged, route.Requirement.Projects...)
		}
	}
	for _, issuer := range file.Issuers() {
		for _, rule := range issuer.AllRules() {
			privileged = append(privileged, rule.Project)
		}
	}

	for _, id := range privileged {
		n.privileged[id] = true
		n.projects[id] = true
	}
	return n
}

// policyView exposes the state as a policy.Registry.
type policyView struct{ r *Registry }

var _ policy.Registry = policyView{}

func (v policyView) Registration(id uuid.UUID) *policy.Registration {
	v.r.mu.RLock()
	defer v.r.mu.RUnlock()
	if p := v.r.state.projects[id]; p != nil {
		return p.registration
	}
	return nil
}

func (v policyView) IDs() []uuid.UUID {
	v.r.mu.RLock()
	defer v.r.mu.RUnlock()
	return slices.Clone(v.r.state.ids)
}

func (v policyView) Sets(field string) bool {
	v.r.mu.RLock()
	defer v.r.mu.RUnlock()
	return v.r.state.fields[field] > 0
}

// RemovedIDs returns the sorted ids of the removed projects. It visits every project. r may be nil.
func (r *Registry) RemovedIDs() (ids []uuid.UUID) {
	if r == nil {
		return nil
	}

	r.mu.RLock()
	defer r.mu.RUnlock()
	for id, p := range r.state.projects {
		if p.isRemoved() {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, compareIDs)
	return ids
}
