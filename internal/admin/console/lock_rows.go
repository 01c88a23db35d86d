package console

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
)

// contentionWindow is how long refused requests count as demand for a lock.
const contentionWindow = 5 * time.Minute

// Row is a lock in a list.
type Row struct {
	Project Project
	Key     string
	Lease
	Waiting int // waiters across all gateways; for a lock with slots, set only on the first slot's row
	Refused int // number of recently refused requests
}

func (r Row) id() backend.LockID { return backend.LockID{Project: r.Project.ID, Key: r.Key} }

// splitMarks separates job completion marks from ordinary locks.
func splitMarks(rows []Row) (locks, marks []Row) {
	for _, row := range rows {
		if mark.Is(row.Key) {
			marks = append(marks, row)
		} else {
			locks = append(locks, row)
		}
	}

	slices.SortFunc(marks, func(a, b Row) int { return cmp.Or(b.AcquiredAt.Compare(a.AcquiredAt), cmp.Compare(a.Key, b.Key)) })
	return locks, marks
}

// refusedByLock counts the recent requests that were refused because another owner held the lock.
func refusedByLock(events []*audit.Entry) map[backend.LockID]int {
	refused := map[backend.LockID]int{}
	for _, e := range since(events, time.Now().Add(-contentionWindow)) {
		if e.Code == protocol.CodeLockHeld {
			refused[backend.LockID{Project: projectID(e), Key: mask.Name(e.LockKey)}]++
		}
	}
	return refused
}

// addDemand sets each row's Waiting and Refused counts.
func (c *Console) addDemand(rows []Row, refused map[backend.LockID]int) {
	for i, row := range rows {
		rows[i].Waiting = c.waiting(row.id(), row.Result)
		rows[i].Refused = refused[backend.LockID{Project: row.Project.ID, Key: mask.Name(row.Key)}]
	}
}

// waiting returns the number of requests waiting for a lock. If the store has no wait queue, it counts only the
// requests waiting at this gateway.
func (c *Console) waiting(id backend.LockID, read lockcore.Result) int {
	return max(read.Waiting, c.Waiting(id.Project, id.Key))
}

// groupSlots reorders rows so that each lock's slots are adjacent. A group is placed where its first row used to be.
func groupSlots(rows []Row) (grouped []Row) {
	byLock := map[backend.LockID][]Row{}
	for _, row := range rows {
		if base, slot := slots.Split(row.Key); slot > 0 {
			id := backend.LockID{Project: row.Project.ID, Key: base}
			byLock[id] = append(byLock[id], row)
		}
	}

	for _, row := range rows {
		base, slot := slots.Split(row.Key)
		if slot == 0 {
			grouped = append(grouped, row)
			continue
		}
		id := backend.LockID{Project: row.Project.ID, Key: base}
		grouped = append(grouped, inSlotOrder(byLock[id])...)
		delete(byLock, id)
	}
	return grouped
}

// inSlotOrder sorts a lock's slots by number. The slots share one queue, so only the first row shows the waiter count.
func inSlotOrder(rows []Row) []Row {
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(cmp.Compare(len(a.Key), len(b.Key)), cmp.Compare(a.Key, b.Key)) })
	for i := 1; i < len(rows); i++ {
		rows[0].Waiting = max(rows[0].Waiting, rows[i].Waiting)
		rows[i].Waiting = 0
	}
	return rows
}

// addTTLs looks up each lease's TTL in the audit history, because the store doesn't record it.
//
// Holders rarely change their TTL, so it's cached. The history is searched only if the lease is new or the cached TTL
// is inconsistent with the remaining time. If too many leases need a search, the rest are left for the next refresh.
func (c *Console) addTTLs(ctx context.Context, h *History, rows []Row) {
	searches := 0
	for i := range rows {
		row := &rows[i]
		if row.Reserved() {
			continue
		}

		last, _ := c.extensions.Get(row.id())
		row.learnTTL(last)
		if row.TTL > 0 {
			isUnchanged := last.ExpiresAt.Time().Equal(row.ExpiresAt)
			isPlausible := !row.Overdue() && row.Left() <= row.TTL
			if isUnchanged || isPlausible {
				continue
			}
		}

		searches++
		if searches > maxRows || !h.hasTime() {
			continue
		}

		// The newest event may not belong to this lease, because the previous holder's release can be recorded after
		// this holder's acquire. Read three events to allow for that.
		q := audit.Query{ProjectID: row.Project.ID.String(), LockKey: row.Key, Classes: []audit.Class{audit.Ownership, audit.Renewal}, Limit: 3}
		for _, e := range h.find(ctx, q).Entries {
			if row.learnTTL(e) {
				c.extensions.Add(row.id(), e)
			}
		}
	}
}
