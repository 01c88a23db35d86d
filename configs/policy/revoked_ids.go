package policy

import (
	"slices"

	"github.com/project-locks/gateway/internal/mask"
)

// RevokedIDs returns the ids that the project has revoked, in order. They're safe to show: if the policy has a
// whole key in place of an id, they have only its id.
func (p Project) RevokedIDs() []string {
	hidden := map[string]bool{}
	for _, item := range p.revokedKeys {
		hasKey := tokenPayload.MatchString(item) || mask.Tokens(item) != item
		if !hasKey {
			continue
		}

		hidden[item] = true
		for _, rest := range splitIDs(tokenPayload.ReplaceAllString(item, "")) { // the text around the key, such as its prefix or its second line
			hidden[rest] = true
		}
	}

	return slices.DeleteFunc(slices.Clone(p.revokedKeys), func(id string) bool { return hidden[id] })
}
