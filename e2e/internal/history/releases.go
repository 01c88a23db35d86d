package history

import (
	"fmt"
	"maps"
	"slices"
)

// StillTaken is the kind of violation that CheckReleases finds.
const StillTaken Kind = "taken although its release was confirmed"

// CheckReleases returns a violation for each lock that an owner keeps or is granted after its release was confirmed.
// Unlike CheckRecovery, it covers retried releases and releases by waiters, which a store may forget if it loses data.
func (h History) CheckReleases() (found []Violation) {
	locks := h.byLock()
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		if detail := takenAfterRelease(locks[key]); detail != "" {
			found = append(found, Violation{StillTaken, key, detail})
		}
	}
	return found
}

// takenAfterRelease describes a request that saw the lock held by an owner that had already released it, or returns ""
// if none did.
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

// isFinal reports whether release is a confirmed release and no acquire by the same owner can take effect after it.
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
