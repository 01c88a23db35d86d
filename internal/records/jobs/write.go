package jobs

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// write merges pending updates into their rows. On error, some of them remain pending.
func (w *Watcher) write(ctx context.Context) (err error) {
	w.mu.Lock()
	parts := maps.Clone(w.unsent.parts)
	var first, last []id // jobs with a row or a reservation go first
	for job := range parts {
		if w.view.counts(job) {
			first = append(first, job)
		} else {
			last = append(last, job) // written last, so that it can't take a row that is reserved for another job
		}
	}
	w.mu.Unlock()

	began := time.Now()
	written := map[id]record{}
	for jobs := range slices.Chunk(append(first, last...), rowsPerCall) {
		var rows map[id]record
		if rows, err = w.writeRows(ctx, jobs, parts); err != nil {
			break
		}
		maps.Copy(written, rows)
	}

	w.mu.Lock()
	for job := range written {
		w.unsent.sent(job, parts[job])
	}
	w.mu.Unlock()
	_ = w.updateView(ctx, written, began, status.dependsOnLock) // an unavailable store is reported elsewhere
	return err
}

// writeRows merges updates into the given jobs' rows and returns the new rows. An unwatched job gets the zero record.
func (w *Watcher) writeRows(ctx context.Context, jobs []id, parts map[id]record) (map[id]record, error) {
	rows := map[id]record{}
	// merge applies the given jobs' updates and records the results in rows. It creates rows only if mayAdd is true.
	merge := func(jobs []id, mayAdd bool) (refused []lists.Key, err error) {
		return lists.Merge(ctx, w.Storage, listName, PerProject, keysOf(jobs), func(key lists.Key, old []byte) []byte {
			job := idOf(key)
			rows[job] = parse(old)
			if !rows[job].isWatched() && !mayAdd {
				return old
			}
			rows[job] = rows[job].with(parts[job])
			return rows[job].encode()
		})
	}

	// Update the existing rows first.
	if _, err := merge(jobs, false); err != nil {
		return nil, err
	}

	// Then add the missing rows, except for jobs that have been forgotten.
	missing := slices.DeleteFunc(slices.Clone(jobs), func(job id) bool { return rows[job].isWatched() || !parts[job].isWatched() })
	missing, err := w.withoutForgotten(ctx, missing, parts)
	if err != nil {
		return nil, err
	}

	refused, err := merge(missing, true)
	if err != nil {
		return nil, err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, key := range refused {
		rows[idOf(key)] = record{}
		w.view.refuse(idOf(key))
	}
	return rows, nil
}
