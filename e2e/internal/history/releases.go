package history

import (
	"fmt"
	"maps"
	"slices"
)

// StillTaken is the kind of violation that CheckReleases finds.
const StillTaken Kind = "taken although its release was confirmed"

// CheckReleases returns a violation for each lock that an owner holds after its release was confirmed, whether the
// owner kept the lock or was granted it later.
//
// Unlike CheckRecovery, it also checks retried releases and releases sent by waiters. A store that loses data may forget those.
func (h History) CheckReleases() (found []Violation) {
	locks := h.byLock()
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		if detail := takenAfterRelease(locks[key]); detail != "" {
			found = append(found, Violation{StillTaken, key, detail})
		}
	}
	return found
}

// takenAfterRelease looks for a request that saw the lock held by an owner who had already released it. It returns a
// description of the request, or "" if there is none.
func takenAfterRelease(lock History) string {
	byOwner := groupBy(lock, func(r Request) string { return r.Owner })
	byHolder := groupBy(lock, func(r Request) string { return r.Lease.Owner })

	for _, release := range lock {
		if !isFinal(release, byOwner[release.Owner]) {
			continue
		}
		for _, seen := range byHolder[release.Owner] {
			if seen.Sent > release.Received {
				return fmt.Sprintf("%v, after %v", seen, release)
			}
		}
	}
	return ""
}

// isFinal reports whether the request ends its owner's claim on the lock for good. It must be a confirmed release, and
// the owner must have no acquire that could take effect after it.
func isFinal(release Request, ofOwner History) bool {
	if release.GivesUp {
		return release.Decided() // cancels the wait even if another owner holds the lock
	}

	mayFollow := func(r Request) bool {
		mayBeGrantedLater := r.Outcome == Unknown || (r.Granted() && r.Received > release.Sent)
		return r.Op == Acquire && mayBeGrantedLater
	}
	return release.Op == Release && release.Outcome == OK && !slices.ContainsFunc(ofOwner, mayFollow)
}
