package console

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/mark"
	"github.com/project-locks/gateway/internal/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware"
)

// contention is how long refused requests count as demand for a lock.
const contention = 5 * time.Minute

// Row is a lock in a list.
type Row struct {
	Project Project
	Key     string
	Lease
	Waiting int // requests at all gateways; of several slots, only the first has them
	Refused int // recent requests
}

func (r Row) id() store.LockID { return store.LockID{Project: r.Project.ID, Key: r.Key} }

// splitMarks separates the marks of finished jobs from the locks under which work runs.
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
func refusedByLock(events []*audit.Entry) map[store.LockID]int {
	refused := map[store.LockID]int{}
	for _, e := range since(events, time.Now().Add(-contention)) {
		if e.Code == middleware.CodeLockHeld {
			refused[store.LockID{Project: projectID(e), Key: e.LockKey}]++
		}
	}
	return refused
}

// addDemand adds who else wants the locks.
func (c *Console) addDemand(rows []Row, refused map[store.LockID]int) {
	for i, row := range rows {
		rows[i].Waiting = c.waiting(row.id(), row.Result)
		rows[i].Refused = refused[row.id()]
	}
}

// waiting returns the number of requests that wait for a lock. A store without lines doesn't know it, and then it's the
// number at this gateway.
func (c *Console) waiting(id store.LockID, read lockcore.Result) int {
	return max(read.Waiting, c.Waiting(id.Project, id.Key))
}

// groupSlots moves all slots of a lock to the place of the first, in their order. They share one line, so only the
// first shows who waits.
func groupSlots(rows []Row) (grouped []Row) {
	byLock := map[store.LockID][]Row{}
	for _, row := range rows {
		if base, slot := slots.Split(row.Key); slot > 0 {
			id := store.LockID{Project: row.Project.ID, Key: base}
			byLock[id] = append(byLock[id], row)
		}
	}
	for _, row := range rows {
		base, slot := slots.Split(row.Key)
		if slot == 0 {
			grouped = append(grouped, row)
			continue
		}
		id := store.LockID{Project: row.Project.ID, Key: base}
		grouped = append(grouped, inSlotOrder(byLock[id])...)
		delete(byLock, id)
	}
	return grouped
}

func inSlotOrder(rows []Row) []Row {
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(cmp.Compare(len(a.Key), len(b.Key)), cmp.Compare(a.Key, b.Key)) })
	for i := 1; i < len(rows); i++ {
		rows[0].Waiting = max(rows[0].Waiting, rows[i].Waiting)
		rows[i].Waiting = 0
	}
	return rows
}

// addTTLs adds the TTLs, which the store doesn't know. Holders rarely change theirs, so the history is only asked
// about new leases, and those that look odd. If there are many, the next refresh continues.
func (c *Console) addTTLs(ctx context.Context, h *History, rows []Row) {
	searches := 0
	for i := range rows {
		row := &rows[i]
		if row.Reserved() {
			continue
		}
		last, _ := c.extensions.Get(row.id())
		row.learnTTL(last)
		if row.TTL > 0 && (last.ExpiresAt.Time().Equal(row.ExpiresAt) || !row.Overdue() && row.Left() <= row.TTL) {
			continue
		}
		if searches++; searches > maxRows || !h.hasTime() {
			continue
		}
		q := audit.Query{ProjectID: row.Project.ID.String(), LockKey: row.Key, Classes: []audit.Class{audit.Ownership, audit.Renewal}, Limit: 3}
		for _, e := range h.find(ctx, q).Entries { // the previous holder's release may have been recorded last
			if row.learnTTL(e) {
				c.extensions.Add(row.id(), e)
			}
		}
	}
}
