package jobs

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// unsentPerProject limits the pending updates per project. It exceeds PerProject because unwatched jobs get updates too.
const unsentPerProject = 2 * PerProject

// unsentParts holds row updates that are waiting to be written.
type unsentParts struct {
	parts map[id]record
	sizes map[uuid.UUID]int // number of updates per project
}

func newUnsentParts() unsentParts {
	return unsentParts{parts: map[id]record{}, sizes: map[uuid.UUID]int{}}
}

// add queues an update and reports whether it was accepted. If the queue is full, it accepts updates only for jobs that
// already have a row or a pending update.
func (u *unsentParts) add(job id, part record, hasRow bool) bool {
	old, known := u.parts[job]
	if !known {
		isFull := u.sizes[job.project] >= unsentPerProject || len(u.parts) >= lists.MaxRows
		if isFull && !hasRow {
			return false
		}
		u.sizes[job.project]++
	}
	u.parts[job] = old.with(part)
	return true
}

// sent removes a job's pending update after it has been written. If the update changed during the write, it stays pending.
func (u *unsentParts) sent(job id, part record) {
	if u.parts[job] == part {
		u.remove(job)
	}
}

// remove deletes and returns a job's pending update, or returns the zero record if there is none.
func (u *unsentParts) remove(job id) record {
	part, known := u.parts[job]
	if !known {
		return part
	}

	delete(u.parts, job)
	u.sizes[job.project]--
	if u.sizes[job.project] == 0 {
		delete(u.sizes, job.project)
	}
	return part
}
