package policy

import (
	"slices"

	"github.com/project-locks/gateway/internal/mask"
)

// RevokedIDs returns the ids that the project has revoked, in order. They're safe to show: if the policy has a
// whole key in place of an id, they have only its id. Issued keys that the registry has revoked are left out.
func (p Project) RevokedIDs() []string {
	hidden := map[string]bool{}
	for _, item := range p.revokedKeys {
		hasKey := mask.HasKey(item)
		if !hasKey {
			continue
		}

		hidden[item] = true
		for _, rest := range splitIDs(withoutKeys(item)) { // the text around the key, such as its prefix or its second line
			hidden[rest] = true
		}
	}

	ids := slices.DeleteFunc(slices.Clone(p.revokedKeys), func(id string) bool { return hidden[id] })
	if p.registration == nil {
		return ids
	}

	ids = append(ids, p.registration.RevokedSigned...)
	slices.Sort(ids)
	return slices.Compact(ids)
}
