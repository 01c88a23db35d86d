package registry

import (
	"encoding/json"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// nameIndex maps normalized names to projects. Registered names are normally unique, but 0.6.0 allowed duplicates.
type nameIndex map[string][]uuid.UUID

func (n nameIndex) add(name string, id uuid.UUID) {
	if name != "" {
		folded := spelling.Fold(name)
		n[folded] = append(n[folded], id)
	}
}

func (n nameIndex) remove(name string, id uuid.UUID) {
	folded := spelling.Fold(name)
	n[folded] = slices.DeleteFunc(n[folded], func(other uuid.UUID) bool { return other == id })
	if len(n[folded]) == 0 {
		delete(n, folded)
	}
}

func (n nameIndex) with(name string) []uuid.UUID { return n[spelling.Fold(name)] }

func parseName(value json.RawMessage) (string, error) {
	name, err := parseText("name", value)
	isLikeAnID := readsAsUUID(name) || readsAsUUID(input.Clean(name))
	if err == nil && isLikeAnID {
		return "", refuse(Invalid, "The name must not be a UUID, because commands would mistake it for a project id; choose another.")
	}
	return name, err
}

// readsAsUUID reports whether CLI commands would parse text as a UUID. Their parser allows an arbitrary character on
// each side of the UUID.
func readsAsUUID(text string) bool {
	_, err := uuid.Parse(text)
	return err == nil
}

// checkName refuses a new name that looks like another project's, in either the registry or the policy file, because
// CLI commands look up projects by name.
func (d *draft) checkName(id uuid.UUID, name string) error {
	if name == "" {
		return nil
	}
	if spelling.Fold(name) == "" {
		return refuseField(Invalid, "name", "The name has only invisible characters; choose another.")
	}

	isTaken := slices.ContainsFunc(d.names.with(name), func(other uuid.UUID) bool { return other != id })
	isTakenInFile := slices.ContainsFunc(d.file.named().names.with(name), func(listed uuid.UUID) bool {
		return listed != id && d.projects[listed] == nil // a registered project's name in the file is ignored
	})
	if isTaken || isTakenInFile {
		return refuseField(Conflict, "name", "Another project has this name, or one that differs only in letter case, spaces or invisible characters. "+
			"Choose another name.")
	}
	return nil
}

// Named returns the registered project, if any, that matches name after normalization. It refuses an ambiguous name.
func (r *Registry) Named(name string) ([]Project, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()

	var alike []Project
	for _, id := range r.state.names.with(name) {
		alike = append(alike, Project{id, *r.state.projects[id].entry})
	}

	found := spelling.Find(alike, name, func(p Project) string { return p.Name })
	if len(found) > 1 {
		return nil, refuse(Conflict, "%d projects match this name. Use the project's UUID instead, such as %s or %s.",
			len(found), found[0].ID, found[1].ID)
	}
	return found, nil
}
