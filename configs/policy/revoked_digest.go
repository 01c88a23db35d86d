package policy

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/google/uuid"
)

// RevocationsDigest returns a short hash of the file's revoked keys and suspensions. Their order, the rest of the file
// and the registry don't affect it. It visits every project, so don't call it for each request.
func (p *Policy) RevocationsDigest() string {
	projects := p.orDefault().projects

	var affected []uuid.UUID
	for id, project := range projects {
		if project.Suspended || len(project.revokedKeys) > 0 {
			affected = append(affected, id)
		}
	}
	slices.SortFunc(affected, compareIDs)

	// Gateways of different releases compare their digests, so this format must not change.
	hash := sha256.New()
	for _, id := range affected {
		project := projects[id]
		keys := slices.Compact(slices.Clone(project.revokedKeys))
		fmt.Fprintf(hash, "%s %t %t %x\n", id, project.Suspended, project.Denied, keys)
	}
	return fmt.Sprintf("%.6x", hash.Sum(nil))
}
