package policy

import (
	"slices"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// HasKeyWith reports whether one of the project's issued or adopted keys has one of these limits.
func (p Project) HasKeyWith(fields ...string) bool {
	return p.registration != nil && slices.ContainsFunc(p.registration.Keys, func(key Key) bool {
		limits := key.Limits.ByName()
		return slices.ContainsFunc(fields, func(field string) bool { return limits[field] > 0 })
	})
}

// ByName returns the limits that are set.
func (l KeyLimits) ByName() map[string]int64 {
	limits := map[string]int64{}
	for i, field := range limitdef.KeyFields {
		if l[i] > 0 {
			limits[field] = l[i]
		}
	}
	return limits
}
