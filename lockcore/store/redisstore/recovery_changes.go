package redisstore

import (
	"fmt"

	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

// errLateReply means that the reply to a change arrived after the gateway had detected data loss. Redis may have lost
// that change too, and the recovery didn't know about it.
var errLateReply = fmt.Errorf("%w (%w): Redis may have lost data since it replied", store.ErrUnknown, store.ErrIsolated)

// remember records the attempts' changes in the ledger before the callers see the results.
func (r *recovery) remember(attempts []*attempt, sent ledger.Generation) {
	var buffer [2]ledger.Change
	for _, a := range attempts {
		if !a.guarded || a.failure != nil {
			continue
		}

		for _, call := range a.calls {
			changes := appendChanges(buffer[:0], call)
			origin := ledger.Origin{Generation: sent, Epoch: a.epoch, At: call.Decision.At.UnixMicro()}
			if len(changes) > 0 && !r.ledger.Acknowledge(origin, changes...) {
				call.Decision = store.Decision{}
				call.Err = errLateReply
			}
		}
	}
}

// appendChanges appends the ledger entries for a call: the leases that it changed or confirmed to the client. Only
// these can be restored after Redis loses data.
func appendChanges(changes []ledger.Change, call *batcher.Call) []ledger.Change {
	d := &call.Decision
	lock := backend.LockID{Project: call.Charge.Project, Key: slots.Key(call.Command.Key, d.Turn.Slot)}
	switch verdict := d.Lease.Verdict; {
	case verdict == lockcore.Granted, verdict == lockcore.TakenOver, verdict == lockcore.Extended:
		changes = append(changes, ledger.Lease(lock, call.Command.Owner, &d.Lease))
	case d.Ended.Held() && !d.Ended.Reserved():
		changes = append(changes, ledger.Release(lock, &d.Ended))
	}

	// Record a job's mark if this release wrote it. Also record it if the release is a retry, which finds the mark
	// already written and has no lease to end. The reply to the original release may have been lost, and gateways
	// record changes only when they get a reply, so the mark may not be in any ledger yet.
	confirmsMark := call.Command.Op == lockcore.Release && d.Mark.Held() && !d.Ended.Held()
	if d.Mark.Verdict == lockcore.Granted || confirmsMark {
		lock.Key += mark.Suffix
		changes = append(changes, ledger.Lease(lock, call.Command.Owner, &d.Mark))
	}
	return changes
}

// recordOf encodes v in the format defined by records.lua.
func recordOf(v ledger.Version) string {
	if v.IsRelease() {
		return fmt.Sprintf("%s %d 0 0 ", v.Owner, v.Fence)
	}
	return fmt.Sprintf("%s %d %d %d %s", v.Owner, v.Fence, v.Expires, v.Acquired, v.Holder)
}
