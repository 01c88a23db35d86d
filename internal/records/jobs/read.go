package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
)

// lockChoice reports whether a job's lock and success mark should be read.
type lockChoice func(s status, now time.Time) bool

func everyLock(status, time.Time) bool { return true }

// read reloads one project's rows into the view, or all rows if project is uuid.Nil.
func (w *Watcher) read(ctx context.Context, project uuid.UUID, needsLock lockChoice) error {
	group := ""
	if project != uuid.Nil {
		group = project.String()
	}

	asked := time.Now()
	rows, err := w.Storage.Rows(ctx, listName, group)
	if err != nil {
		return err
	}

	found := make(map[id]record, len(rows))
	for _, row := range rows {
		found[idOf(row.Key)] = parse(row.Value)
	}

	w.mu.Lock()
	w.view.keepOnly(project, found, asked)
	w.mu.Unlock()
	return w.updateView(ctx, found, asked, needsLock)
}

// checkDue rereads the rows of jobs that appear to have become overdue. Usually such a job has reported a success to
// another gateway, and our copy of its row is just stale. checkDue also checks runs whose leases are about to expire.
func (w *Watcher) checkDue(ctx context.Context) error {
	asked := time.Now()
	w.mu.Lock()
	due := w.view.due(asked, w.Suspended)
	w.mu.Unlock()

	for jobs := range slices.Chunk(due, rowsPerCall) {
		values, err := w.Storage.Get(ctx, listName, keysOf(jobs))
		if err != nil {
			return err
		}
		found := make(map[id]record, len(jobs))
		for i, job := range jobs {
			found[job] = parse(values[i])
		}
		_ = w.updateView(ctx, found, asked, status.dependsOnLock) // an unavailable store is reported elsewhere
	}
	return nil
}

// updateView applies the given rows to the view. The asked argument is the time at which they were requested.
//
// It also reads a job's lock and success mark if needsLock returns true or the job's follower is due for a check. If
// that read fails, jobs that were running are assumed to still be running, and it returns [ErrLocksUnread]. No other
// error is possible.
func (w *Watcher) updateView(ctx context.Context, found map[id]record, asked time.Time, needsLock lockChoice) error {
	statuses := make(map[id]status, len(found))
	var uncertain []id // jobs whose lock and mark have to be read

	w.mu.Lock()
	for job, r := range found {
		s := status{record: w.withUnsent(job, r), suspended: w.Suspended(job.project)}
		f := w.view.followers[job].withRow(s.record)
		w.view.followers[job] = f
		if s.isWatched() && (needsLock(s, asked) || f.isDue(asked)) {
			s.running = w.view.jobs[job].Running
			uncertain = append(uncertain, job)
		}
		statuses[job] = s
	}
	w.mu.Unlock()

	current, err := w.locks.read(ctx, uncertain)

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, job := range uncertain {
		held, wasRead := current[job]
		w.follow(job, statuses[job].record, held, wasRead)
	}
	for job, s := range statuses {
		if held, wasRead := current[job]; wasRead {
			s.running = held.running()
			if part, ok := held.success(); ok && s.learnsFrom(part) {
				w.unsent.add(job, part, true) // the mark will expire, and its gateway may have died before updating the row
			}
		}
		s.record = w.withUnsent(job, s.record)
		w.view.set(job, s, asked)
	}
	return err
}

// follow passes a job's leases to its follower and queues any resulting update to the row. The caller holds mu.
func (w *Watcher) follow(job id, row record, held leases, wasRead bool) {
	f, ok := w.view.followers[job]
	if !ok {
		return
	}

	part := record{FirstAttempt: row.FirstAttempt}
	if wasRead {
		part.LastFailure = f.observe(held, time.Now())
	} else {
		f.recordFailedRead(time.Now())
	}
	w.view.followers[job] = f

	part.Start = f.runStart
	if row.Start.with(part.Start) != row.Start {
		w.unsent.add(job, part, true)
	}
}

// withUnsent merges any unwritten update into a stored row. The caller holds mu.
func (w *Watcher) withUnsent(job id, r record) record {
	if part, ok := w.unsent.parts[job]; ok && r.isWatched() {
		return r.with(part)
	}
	return r
}
