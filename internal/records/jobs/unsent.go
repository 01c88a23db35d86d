package jobs

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// unsentPerProject limits the pending updates per project. It exceeds PerProject because unwatched jobs get updates too.
const unsentPerProject = 2 * PerProject

// pendingUpdates holds row updates that are waiting to be written.
type pendingUpdates struct {
	parts map[id]record
	sizes map[uuid.UUID]int // number of updates per project
}

func newPendingUpdates() pendingUpdates {
	return pendingUpdates{parts: map[id]record{}, sizes: map[uuid.UUID]int{}}
}

// add queues an update and reports whether it was accepted. If the queue is full, it accepts updates only for jobs that
// already have a row or a pending update.
func (p *pendingUpdates) add(job id, part record, hasRow bool) bool {
	old, known := p.parts[job]
	if !known {
		isFull := p.sizes[job.project] >= unsentPerProject || len(p.parts) >= lists.MaxRows
		if isFull && !hasRow {
			return false
		}
		p.sizes[job.project]++
	}
	p.parts[job] = old.with(part)
	return true
}

// sent removes a job's pending update after it has been written. If the update changed during the write, it stays pending.
func (p *pendingUpdates) sent(job id, part record) {
	if p.parts[job] == part {
		p.remove(job)
	}
}

// remove deletes and returns a job's pending update, or returns the zero record if there is none.
func (p *pendingUpdates) remove(job id) record {
	part, known := p.parts[job]
	if !known {
		return part
	}

	delete(p.parts, job)
	p.sizes[job.project]--
	if p.sizes[job.project] == 0 {
		delete(p.sizes, job.project)
	}
	return part
}
