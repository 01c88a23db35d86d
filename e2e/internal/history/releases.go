package history

import (
	"fmt"
	"maps"
	"slices"
)

// StillTaken is the kind of violation that CheckReleases finds.
const StillTaken Kind = "taken although its release was confirmed"

// CheckReleases returns the locks that an owner still has, or gets, after it was told that its release had been decided.
// Unlike CheckRecovery, it covers repeated releases and those of waiters, which a store that loses data may forget.
func (h History) CheckReleases() (found []Violation) {
	locks := h.byLock()
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		if detail := takenAfterRelease(locks[key]); detail != "" {
			found = append(found, Violation{StillTaken, key, detail})
		}
	}
	return found
}

// takenAfterRelease describes a request that saw the lease of an owner that had released the lock, if there is one.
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

// isFinal reports whether a request is a confirmed release that none of its owner's acquires can follow.
func isFinal(release Request, ofOwner History) bool {
	if release.GivesUp {
		return release.Decided() // it ends the wait even if another owner has the lock
	}

	mayFollow := func(r Request) bool {
		mayBeGrantedLater := r.Outcome == Unknown || (r.Granted() && r.Received > release.Sent)
		return r.Op == Acquire && mayBeGrantedLater
	}
	return release.Op == Release && release.Outcome == OK && !slices.ContainsFunc(ofOwner, mayFollow)
}
