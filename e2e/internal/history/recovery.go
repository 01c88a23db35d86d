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

// Timeline describes the timing of a fault and the recovery from it.
type Timeline struct {
	Stopped      map[int]time.Duration // when each gateway last stopped, if it did
	Healed       time.Duration         // when the store became available again
	LongestPause time.Duration         // time that each gateway has to grant a lock, counted from when the store healed
}

// CheckRecovery returns violations caused by the recovery from a fault: undone releases and excessive pauses. It
// assumes that after the fault, clients tried to acquire a free lock through every gateway.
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

// undoneRelease looks for a request that saw a lease after that lease was released. It returns a description of the
// request, or "" if there is none.
func undoneRelease(lock History, t Timeline) string {
	for _, grant := range lock.Where(Request.Granted) {
		release, certain := releaseOf(grant, lock)
		if !certain || t.Stopped[release.Gateway] > release.Sent {
			continue
		}

		// An acquire with an unknown outcome may give the same owner another lease at any time.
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

// releaseOf returns the first request that tried to release the granted lease. certain is true if that request
// definitely ended the lease.
//
// A successful response alone doesn't prove that. Another release may have freed the lock first. Releasing a free lock
// still succeeds, but the gateway then learns nothing about the lease.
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
