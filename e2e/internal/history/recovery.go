package history

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// The kinds of violations that CheckRecovery finds.
const (
	ReleaseUndone Kind = "held although a running gateway acknowledged its release"
	PauseTooLong  Kind = "pause lasts too long"
)

// Timeline is what happened besides the requests.
type Timeline struct {
	Stopped      map[int]time.Duration // time of each gateway's last stop, if it had one
	Healed       time.Duration         // time from which the store could serve again
	LongestPause time.Duration         // time after Healed within which every gateway has to grant a lock
}

// CheckRecovery returns the ways in which a recovery has left things worse than the fault did. Clients have to
// ask every gateway for a free lock after the fault.
func (h History) CheckRecovery(t Timeline) (found []Violation) {
	locks := h.byLock()
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		if detail := undoneRelease(locks[key], t); detail != "" {
			found = append(found, Violation{ReleaseUndone, key, detail})
		}
	}

	gateways := groupBy(h, func(r Request) int { return r.Gateway })
	for _, gateway := range slices.Sorted(maps.Keys(gateways)) {
		isInTime := func(r Request) bool { return r.Granted() && r.Received > t.Healed && r.Sent <= t.Healed+t.LongestPause }
		if !slices.ContainsFunc(gateways[gateway], isInTime) {
			found = append(found, Violation{PauseTooLong, "", fmt.Sprintf("gateway %d granted no lock within %v after the fault", gateway, t.LongestPause)})
		}
	}
	return found
}

// undoneRelease describes a request that saw a lease after its release, if there is one.
func undoneRelease(lock History, t Timeline) string {
	for _, grant := range lock.Where(Request.Granted) {
		release, certain := releaseOf(grant, lock)
		if !certain || t.Stopped[release.Gateway] > release.Sent {
			continue
		}

		// An acquire of unknown outcome may give the same owner another lease at any time.
		mayHaveAnother := slices.ContainsFunc(lock, func(r Request) bool { return r.Op == Acquire && r.Owner == grant.Owner && r.Outcome == Unknown })
		for _, seen := range lock {
			hasItsOwner := seen.Lease.Token == 0 && seen.Lease.Owner == grant.Owner && !mayHaveAnother
			if seen.Sent > release.Received && (seen.Lease.Token == grant.Lease.Token || hasItsOwner) {
				return fmt.Sprintf("%v, after %v", seen, release)
			}
		}
	}
	return ""
}

// releaseOf returns the request that ended a lease, if that's certain. Releasing a free lock succeeds too, but
// tells the gateway nothing about the lease.
func releaseOf(grant Request, lock History) (release Request, certain bool) {
	tries := lock.Where(func(r Request) bool {
		byOwner := r.Op == Release && r.Owner == grant.Owner
		byOperator := r.Op == ForceRelease && r.IfMatch == grant.Lease.Token
		return r.mayHaveChanged() && (byOwner || byOperator)
	})

	if len(tries) == 0 {
		return Request{}, false
	}

	first := tries[0]
	isAlone := len(tries) == 1 || tries[1].Sent > first.Received
	return first, first.Outcome == OK && isAlone
}
