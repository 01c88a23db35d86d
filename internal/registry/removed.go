package registry

import (
	"bytes"
	"slices"

	"github.com/google/uuid"
)

// RemovedIDs returns the sorted ids of the removed projects. It visits every project, so don't call it per request.
// r may be nil.
func (r *Registry) RemovedIDs() (ids []uuid.UUID) {
	if r == nil {
		return nil
	}

	r.mu.RLock()
	for id, p := range r.state.projects {
		if p.entry != nil && p.entry.Removed {
			ids = append(ids, id)
		}
	}
	r.mu.RUnlock()

	slices.SortFunc(ids, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
	return ids
}
