package jobs

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// unsentPerProject limits the unsent parts of a project. It exceeds PerProject, because unwatched jobs have parts too.
const unsentPerProject = 2 * PerProject

// unsentParts has the parts of rows that wait to be written.
type unsentParts struct {
	parts map[id]record
	sizes map[uuid.UUID]int // number of parts of each project
}

func newUnsentParts() unsentParts {
	return unsentParts{parts: map[id]record{}, sizes: map[uuid.UUID]int{}}
}

// add queues a part. It returns false if the queue is full. The part of a job that has a row is always accepted.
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

// sent removes a part that was written, unless more has been added to it since.
func (u *unsentParts) sent(job id, part record) {
	if u.parts[job] == part {
		u.remove(job)
	}
}

// remove returns the part that it has removed, or the zero record.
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
