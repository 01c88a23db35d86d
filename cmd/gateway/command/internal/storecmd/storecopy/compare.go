package storecopy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/storage/backend"
)

// conflicts lists the locks that have different leases in the two stores.
func conflicts(source, target content) (found []string) {
	for id, lease := range source.Leases {
		other := target.Leases[id]
		if _, err := backend.MergeLease(other, lease, target.at); err != nil {
			found = append(found, fmt.Sprintf("%s, held by %q", describe(id), other.Holder))
		}
	}
	return found
}

// outdated lists the source's locks that may be stale. A lock is listed if it isn't held in the target and the target
// has granted newer leases in the same project. This suggests that the lock was copied earlier and then released in the
// target.
func outdated(source, target content) (found []string) {
	for id := range source.Leases {
		if _, held := target.Leases[id]; !held && target.Fences[id.Project] > source.Fences[id.Project] {
			found = append(found, describe(id))
		}
	}
	return found
}

// onlyInTarget lists the locks that are held only in the target. These may be stale: an earlier migration may have
// copied them from the target to the source, where their holders then released them.
func onlyInTarget(source, target content) (found []string) {
	for id, lease := range target.Leases {
		if _, held := source.Leases[id]; !held {
			found = append(found, fmt.Sprintf("%s, held by %q until %s", describe(id), lease.Holder, lease.ExpiresAt.UTC().Format(time.RFC3339)))
		}
	}
	return found
}

// missing lists the fencing counters and leases from "want" that "got" doesn't contain. A higher counter or a later
// expiry in "got" counts as a match.
func missing(want, got content) (found []string) {
	for project, last := range want.Fences {
		if got.Fences[project] < last {
			found = append(found, fmt.Sprintf("project %s, fencing counter", project))
		}
	}

	for id, lease := range want.Leases {
		other := got.Leases[id]
		same := other.Owner == lease.Owner && other.FencingToken == lease.FencingToken && other.AcquiredAt.Equal(lease.AcquiredAt)
		mustBeHeld := got.at.Before(lease.FreeAt())
		isCovered := same && !other.ExpiresAt.Before(lease.ExpiresAt)
		if mustBeHeld && !isCovered {
			found = append(found, describe(id))
		}
	}
	return found
}

func describe(id backend.LockID) string {
	return fmt.Sprintf("project %s, lock %q", id.Project, id.Key)
}

// list returns the first few names, each on a new line.
func list(names []string) string {
	const shown = 10
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > shown {
		names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
	}
	return "\n  " + strings.Join(names, "\n  ")
}
