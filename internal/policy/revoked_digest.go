package policy

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/google/uuid"
)

// RevocationsDigest returns a short hash of the file's revoked keys and suspensions. The hash doesn't depend on their
// order, the rest of the file or the registry. Computing it visits every project, so don't call it per request.
func (p *Policy) RevocationsDigest() string { return p.digest(true) }

// SuspensionsDigest is like [Policy.RevocationsDigest], but covers only the suspensions.
func (p *Policy) SuspensionsDigest() string { return p.digest(false) }

func (p *Policy) digest(withKeys bool) string {
	projects := p.orDefault().projects

	var affected []uuid.UUID
	for id, project := range projects {
		if project.Suspended || (withKeys && len(project.revokedKeys) > 0) {
			affected = append(affected, id)
		}
	}
	slices.SortFunc(affected, compareIDs)

	// Gateways running different releases compare their digests, so this format must not change.
	hash := sha256.New()
	for _, id := range affected {
		project := projects[id]
		var keys []string
		if withKeys {
			keys = slices.Compact(slices.Clone(project.revokedKeys))
		}
		fmt.Fprintf(hash, "%s %t %t %x\n", id, project.Suspended, project.Denied, keys)
	}
	return fmt.Sprintf("%.6x", hash.Sum(nil))
}
