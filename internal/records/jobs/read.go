package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
)

// lockChoice reports whether to read the lock and the mark of a job.
type lockChoice func(s status, now time.Time) bool

func everyLock(status, time.Time) bool { return true }

// read reads the rows of one project, or of all for uuid.Nil, and replaces them in the view.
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

// checkDue rereads the rows of jobs that seem to have become overdue. Most likely they have succeeded at another gateway.
// It also checks on the runs whose leases are about to expire.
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

// updateView updates the view with rows that were current at the time asked. It reads the lock and the mark of each job that
// needsLock chooses, or whose follower is due. Its only error is [ErrLocksUnread]. In that case, jobs that were running
// before are assumed to be still running.
func (w *Watcher) updateView(ctx context.Context, found map[id]record, asked time.Time, needsLock lockChoice) error {
	statuses := make(map[id]status, len(found))
	var uncertain []id // jobs whose lock and mark have to be read

	w.mu.Lock()
	for job, r := range found {
		s := status{record: w.withUnsent(job, r), suspended: w.Suspended(job.project)}
		f := w.view.followers[job].withRow(s.record)
		if !f.StartedAt.IsZero() {
			w.view.followers[job] = f
		}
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
				w.unsent.add(job, part, true) // copy the success into the row: the mark will expire, and the gateway that wrote it may have died
			}
		}
		s.record = w.withUnsent(job, s.record)
		w.view.set(job, s, asked)
	}
	return err
}

// follow passes a job's leases to its follower, and queues what the job's row lacks. The caller holds mu.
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

// withUnsent adds what couldn't be written yet to a stored row. The caller holds mu.
func (w *Watcher) withUnsent(job id, r record) record {
	if part, ok := w.unsent.parts[job]; ok && r.isWatched() {
		return r.with(part)
	}
	return r
}
