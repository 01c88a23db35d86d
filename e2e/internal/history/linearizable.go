package history

import (
	"fmt"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

const searchTimeout = time.Minute // per lock

//nolint:errcheck // porcupine passes on the values that it got
var model = porcupine.Model{
	Init: func() any { return state{now: -forever} },
	Step: func(s, request, _ any) (bool, any) {
		next, possible := s.(state).step(request.(Request))
		return possible, next
	},
	DescribeOperation: func(request, _ any) string { return fmt.Sprint(request) },
}

func checkLinearizable(lock History, report reporter) {
	search := func(operations []porcupine.Operation) porcupine.CheckResult {
		return porcupine.CheckOperationsTimeout(model, operations, searchTimeout)
	}

	lock = withoutFreedReservations(lock)
	changes := lock.Where(Request.mayHaveChanged)
	uncertain := slices.ContainsFunc(changes, func(r Request) bool { return r.Outcome == Unknown })

	result := search(operations(lock))
	if result == porcupine.Illegal && uncertain {
		switch search(operations(ofGrantedLeases(changes))) {
		case porcupine.Ok:
			report(RolledBack, "no order of the requests explains the reads and refusals")
			return
		case porcupine.Unknown: // the second search timed out, but the first already proved at least RolledBack
			report(RolledBack, "no order of the requests explains their responses")
			result = porcupine.Unknown
		case porcupine.Illegal:
		}
	}

	switch result {
	case porcupine.Ok:
	case porcupine.Unknown:
		report(Unchecked, "no result within %v", searchTimeout)
	case porcupine.Illegal:
		report(NotLinearizable, "no order of the requests explains their responses")
	}
}

// ofGrantedLeases filters changes by dropping each force release of a lease whose grant was never acknowledged. Clients
// saw such a lease only in reads.
func ofGrantedLeases(changes History) History {
	granted := groupBy(changes, func(r Request) int64 { return r.Lease.Token })
	return changes.Where(func(r Request) bool { return r.Op != ForceRelease || granted[r.IfMatch] != nil })
}

// operations converts requests to porcupine operations. Each request with an unknown outcome doubles the search space.
// Such a request is therefore included only if it could explain another request's response.
func operations(lock History) (all []porcupine.Operation) {
	seen := groupBy(lock, func(r Request) string { return r.Lease.Owner })

	for _, r := range lock {
		end := r.Received
		switch {
		case r.Outcome == NotApplied:
			continue
		case r.Outcome == Held && r.Lease == Lease{}: // the lock is reserved for a waiter
			continue
		case r.Outcome == Unknown:
			ownerWasNeverSeen := r.Op != ForceRelease && seen[r.Owner] == nil
			if r.Op == Read || r.Op == Renew || ownerWasNeverSeen {
				continue
			}
			end = forever
		}
		all = append(all, porcupine.Operation{Input: r, Call: int64(r.Sent), Return: int64(end)})
	}
	return all
}

// Draw writes porcupine's HTML visualization of one lock's history to path.
func (h History) Draw(key, path string) error {
	all := operations(h.byLock()[key])

	var rows []int64 // end time of the last request in each row of the diagram
	for i, o := range all {
		row := slices.IndexFunc(rows, func(end int64) bool { return end < o.Call })
		if row < 0 {
			row = len(rows)
			rows = append(rows, 0)
		}
		all[i].ClientId = row
		rows[row] = o.Return
	}

	_, info := porcupine.CheckOperationsVerbose(model, all, searchTimeout)
	return porcupine.VisualizePath(model, info, path)
}
