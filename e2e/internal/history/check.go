package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Kind is a kind of violation.
type Kind string

// Violation kinds.
const (
	NotLinearizable Kind = "not linearizable"
	// RolledBack is a weaker form of NotLinearizable. It applies only to a lock where some change was never
	// acknowledged. The acknowledged changes can be put in a valid order, but the reads or refusals contradict it. This
	// happens if the store applies the unacknowledged change and then loses it.
	RolledBack    Kind = "unacknowledged change rolled back"
	SecondOwner   Kind = "second owner"
	LeaseLost     Kind = "lease lost"
	TokenFell     Kind = "fencing token didn't rise"
	Applied       Kind = "applied despite not_applied"
	QuotaExceeded Kind = "quota counted too little"
	QuotaWasted   Kind = "quota counted too much"
	// Unchecked means that the linearizability search timed out, not that a guarantee was broken. All other checks
	// still cover the lock.
	Unchecked Kind = "too complex to check"
)

// Violation describes a broken guarantee.
type Violation struct {
	Kind   Kind
	Key    string // empty for quotas
	Detail string
}

func (v Violation) String() string { return fmt.Sprintf("%s: %s: %s", v.Kind, v.Key, v.Detail) }

// reporter records a violation.
type reporter func(kind Kind, format string, args ...any)

// Check returns all violations. The caller decides which are acceptable for a given fault.
func (h History) Check() (found []Violation) {
	reporterFor := func(key string) reporter {
		return func(kind Kind, format string, args ...any) {
			found = append(found, Violation{kind, key, fmt.Sprintf(format, args...)})
		}
	}

	locks := h.byLock()
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		for _, check := range []func(History, reporter){checkOwners, checkRenewals, checkNotApplied, checkLinearizable} {
			check(locks[key], reporterFor(key))
		}
	}

	checkSlots(locks, reporterFor)
	checkQuota(h.Where(func(r Request) bool { return r.Op == Count }), reporterFor(""))
	return found
}

// byLock returns the requests for each lock, in the order in which they were sent.
func (h History) byLock() map[string]History {
	h = h.Where(func(r Request) bool { return r.Op != Count }).bySlot()
	slices.SortStableFunc(h, func(a, b Request) int { return cmp.Compare(a.Sent, b.Sent) })
	return groupBy(h, func(r Request) string { return r.Key })
}

// tenure is the period during which an owner was entitled to work. It runs from when the owner received the grant until
// the lease expired or a client asked to release it.
type tenure struct {
	grant        Request
	firstAttempt time.Duration // when the owner first tried to acquire the lock
	until        time.Duration
}

func tenures(lock History) (all []tenure) {
	for _, grant := range lock.Where(Request.Granted) {
		firstAttempt := grant.Sent
		expires := grant.Lease.Expires
		ended := forever
		for _, r := range lock.Where(Request.mayHaveChanged) {
			switch {
			case r.Owner == grant.Owner && r.setsExpiry():
				firstAttempt = min(firstAttempt, r.Sent)
				expires = max(expires, r.Lease.Expires)
			case r.Owner == grant.Owner || r.IfMatch == grant.Lease.Token:
				ended = min(ended, r.Sent)
			}
		}
		all = append(all, tenure{grant, firstAttempt, min(expires, ended)})
	}

	slices.SortFunc(all, func(a, b tenure) int { return cmp.Compare(a.grant.Received, b.grant.Received) })
	return all
}

// checkOwners checks that a lock's owners never overlap and that their fencing tokens increase.
func checkOwners(lock History, report reporter) {
	all := tenures(lock)
	for i, next := range all {
		for _, earlier := range all[:i] {
			if next.grant.Received < min(earlier.until, next.until) {
				report(SecondOwner, "%v, during %v", next.grant, earlier.grant)
			}

			rise := next.grant.Lease.Token - earlier.grant.Lease.Token
			isCertainlyLater := next.firstAttempt > earlier.grant.Received
			if rise == 0 || (rise < 0 && isCertainlyLater) {
				report(TokenFell, "%v, after %v", next.grant, earlier.grant)
			}
		}
	}
}

// checkRenewals checks that owners who renew in time keep their lease and its fencing token.
func checkRenewals(lock History, report reporter) {
	for _, t := range tenures(lock) {
		for _, r := range lock {
			inTime := r.Op == Renew && r.Owner == t.grant.Owner && r.Received < t.until-margin
			if inTime && r.Decided() && r.Lease.Token != t.grant.Lease.Token {
				report(LeaseLost, "%v, after %v", r, t.grant)
				break
			}
		}
	}
}

// checkNotApplied looks for leases granted or extended by a request that was reported as not applied. checkLinearizable
// catches the same bug for releases.
func checkNotApplied(lock History, report reporter) {
	owners := groupBy(lock.Where(Request.setsExpiry), func(r Request) string { return r.Owner })
	for _, seen := range lock {
		if r := origin(seen.Lease, owners[seen.Lease.Owner]); r.Outcome == NotApplied {
			report(Applied, "%v, but %v", r, seen)
			return
		}
	}
}

// origin returns the request that set the lease's expiry. The requests argument lists what the lease's owner sent.
func origin(l Lease, requests History) (last Request) {
	for _, r := range requests {
		if r.Sent > l.Expires-r.TTL+time.Millisecond { // expiries are rounded down
			break
		}
		if r.Outcome == Unknown || r.Lease.Expires == l.Expires {
			return r
		}
		last = r
	}
	return last
}

// checkQuota checks that each admitted request was counted exactly once and that no other requests were counted.
func checkQuota(h History, report reporter) {
	unknown := len(h.Where(func(r Request) bool { return r.Outcome == Unknown }))
	for _, window := range groupBy(h.Where(Request.Decided), func(r Request) int64 { return r.Quota.Window }) {
		admitted := window.Where(func(r Request) bool { return r.Outcome == OK })
		if counts := groupBy(admitted, func(r Request) int64 { return r.Quota.Used }); len(counts) < len(admitted) {
			report(QuotaExceeded, "%d requests were admitted, and counted as %d", len(admitted), len(counts))
		}

		used := slices.MaxFunc(window, func(a, b Request) int { return cmp.Compare(a.Quota.Used, b.Quota.Used) }).Quota.Used
		if used > int64(len(admitted)+unknown) {
			report(QuotaWasted, "%d requests were admitted and %d may have been, but %d were counted", len(admitted), unknown, used)
		}
	}
}
