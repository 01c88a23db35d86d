package policy

import (
	"regexp"
	"slices"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// RevokedIDs returns the sorted IDs of the project's revoked keys. They're safe to display: if the policy lists a
// complete key instead of an ID, only the key's ID is returned. Issued keys revoked in the registry are omitted.
func (p Project) RevokedIDs() []string {
	hidden := p.textAroundKeys()
	ids := slices.DeleteFunc(slices.Clone(p.revokedKeys), func(id string) bool { return hidden[id] || mask.HasKey(id) })
	if p.registration == nil {
		return ids
	}

	ids = append(ids, p.registration.RevokedSigned...)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// keyPrefix matches the text that usually precedes a pasted key.
var keyPrefix = regexp.MustCompile(`^(?i:bearer)?\s*([sa]k-)?$`)

// HidesRevokedIDs reports whether the result of RevokedIDs may be incomplete. RevokedIDs hides an ID if the same
// revoked_keys item also contains a complete key.
func (p Project) HidesRevokedIDs() bool {
	for text := range p.textAroundKeys() {
		if !keyPrefix.MatchString(text) {
			return true
		}
	}
	return false
}

// textAroundKeys finds the revoked_keys items that contain a complete key, and returns the rest of their text. That
// text isn't safe to display. It may be an ID, but it may also be the second line of a wrapped key.
func (p Project) textAroundKeys() map[string]bool {
	around := map[string]bool{}
	for _, item := range p.revokedKeys {
		if mask.HasKey(item) {
			for _, text := range splitIDs(withoutKeys(item)) {
				around[text] = true
			}
		}
	}
	return around
}
