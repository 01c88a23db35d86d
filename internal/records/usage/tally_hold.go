package usage

import (
	"hash/crc32"
	"time"
)

// To change one caller, a store rewrites the project's whole list of callers, and lock requests wait meanwhile. So a
// gateway with many active projects writes all totals each time, but the callers of only one group of projects.
const (
	fewProjects  = 250 // with up to this many projects, all callers are written each time
	callerGroups = uint32(time.Minute / writeInterval)
)

// holdCallersBack moves the callers whose group isn't due into a new tally, and returns that. The totals stay in t.
func (t *tally) holdCallersBack(now time.Time) *tally {
	held := newTally()
	held.dueGroup = (t.dueGroup + 1) % callerGroups

	isNearlyFull := t.callers > maxCallers*9/10
	if len(t.sums) <= fewProjects || isNearlyFull {
		return held
	}

	thisHour := Hour.At(now).start // earlier hours are about to be compacted, so their callers can't wait
	for key, open := range t.sums {
		group := crc32.ChecksumIEEE(key.project[:]) % callerGroups
		if key.hour != thisHour || group == t.dueGroup || len(open.callers) == 0 {
			continue
		}

		held.sums[key] = &openSums{callers: open.callers, missed: open.missed}
		held.callers += len(open.callers)
		open.callers = nil
		if open.Sums == (Sums{}) { // the project has sent nothing since the last write
			delete(t.sums, key)
		}
	}
	return held
}
