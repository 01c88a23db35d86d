package jobs

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/lists"
	"github.com/project-locks/gateway/middleware"
)

// PerProject is how many jobs of a project are watched.
const PerProject = 1000

const (
	listName    = "jobs"
	rowsPerCall = 100 // that are written or checked in one step

	tick         = time.Second     // between two looks for something to write or to check
	readPause    = time.Minute     // between two reads of all rows; some providers of Redis charge for each command
	retryPause   = 5 * time.Second // after an error
	storeTimeout = 10 * time.Second
)

// Watcher keeps the rows of jobs, and reports those that are overdue. It's safe for concurrent use.
type Watcher struct {
	storage lists.Storage
	log     *slog.Logger
	stop    context.CancelFunc
	stopped chan struct{}

	// turn is held while the storage is used. Otherwise an older read could replace a newer one, or a write
	// could bring back a job that was just forgotten.
	turn     chan struct{}
	nextRead time.Time // of all rows

	mu     sync.Mutex
	unsent unsent
	view   view
}

var _ middleware.JobWatcher = (*Watcher)(nil)

// Watch starts a Watcher. Close it before the storage.
func Watch(storage lists.Storage, log *slog.Logger) *Watcher {
	ctx, stop := context.WithCancel(context.Background())
	w := &Watcher{
		storage: storage, log: log, stop: stop, stopped: make(chan struct{}), turn: make(chan struct{}, 1),
		unsent: newUnsent(), view: newView(log),
	}
	go w.run(ctx)
	return w
}

// Close writes what is left, until ctx ends.
func (w *Watcher) Close(ctx context.Context) {
	w.stop()
	<-w.stopped
	if err := w.inTurn(ctx, w.write); err != nil {
		w.log.Warn("the last runs of some jobs couldn't be saved, so they may be shown as overdue until their next run", "error", err)
	}
}

// Note implements middleware.JobWatcher.
func (w *Watcher) Note(news middleware.JobNews) bool {
	job := id{news.Project, news.Name}
	w.mu.Lock()
	defer w.mu.Unlock()
	queued := w.unsent.add(job, recordOf(news), w.view.counts(job))
	if news.Overdue == 0 {
		return true
	}
	if !queued {
		w.view.refuse(job)
		return false
	}
	return w.view.expect(job)
}

// Forget implements middleware.JobWatcher.
func (w *Watcher) Forget(ctx context.Context, project uuid.UUID, name string) (found bool, err error) {
	job := id{project, name}
	err = w.inTurn(ctx, func(ctx context.Context) error {
		_, err := lists.Merge(ctx, w.storage, listName, PerProject, []lists.Key{job.key()}, func(_ lists.Key, old []byte) []byte {
			found = found || old != nil
			return nil
		})
		if err != nil {
			return err
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		found = w.unsent.remove(job).isWatched() || found
		w.view.set(job, record{}, time.Now())
		return nil
	})
	return found, err
}

// List returns the jobs of a project, or all for uuid.Nil. Overdue ones come first.
func (w *Watcher) List(ctx context.Context, project uuid.UUID) (rows []Row, err error) {
	err = w.inTurn(ctx, func(ctx context.Context) error {
		_ = w.write(ctx) // so that the list has this gateway's last second; a full store can still be read
		return w.read(ctx, project)
	})
	if err != nil {
		return nil, err
	}
	return w.rows(func(r Row) bool { return project == uuid.Nil || r.Project == project }), nil
}

// Overdue returns the jobs that were overdue when they were last read, at most a minute ago unless the store is away.
func (w *Watcher) Overdue() []Row { return w.rows(func(r Row) bool { return r.Overdue }) }

func (w *Watcher) rows(keep func(Row) bool) []Row {
	rows := []Row{}
	w.mu.Lock()
	for _, row := range w.view.jobs {
		if keep(row) {
			rows = append(rows, row)
		}
	}
	w.mu.Unlock()
	slices.SortFunc(rows, compareRows)
	return rows
}

func (w *Watcher) run(ctx context.Context) {
	defer close(w.stopped)
	for failing := false; ; {
		err := w.inTurn(ctx, w.update)
		pause := tick
		if err != nil {
			pause = retryPause
		}
		if err != nil && !failing && ctx.Err() == nil {
			w.log.Warn("the list of jobs can't be updated, so it may be wrong about overdue ones; trying again", "error", err)
		}
		failing = err != nil
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// update does what is due. A store that is too full for a write can still tell which jobs are overdue.
func (w *Watcher) update(ctx context.Context) error {
	notWritten := w.write(ctx)
	if time.Now().Before(w.nextRead) {
		return cmp.Or(w.checkDue(ctx), notWritten)
	}
	if err := w.read(ctx, uuid.Nil); err != nil {
		return err
	}
	w.nextRead = time.Now().Add(readPause)
	return notWritten
}

func (w *Watcher) inTurn(ctx context.Context, use func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
		return use(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// write adds the unsent parts to their rows. After an error, they stay unsent.
func (w *Watcher) write(ctx context.Context) error {
	w.mu.Lock()
	parts := maps.Clone(w.unsent.parts)
	var first, last []id
	for job := range parts {
		if w.view.counts(job) {
			first = append(first, job)
		} else {
			last = append(last, job) // it must not take the room that another job was promised
		}
	}
	w.mu.Unlock()
	for jobs := range slices.Chunk(append(first, last...), rowsPerCall) {
		merged := map[id]record{}
		refused, err := lists.Merge(ctx, w.storage, listName, PerProject, keysOf(jobs), func(key lists.Key, old []byte) []byte {
			job := idOf(key)
			merged[job] = parse(old).with(parts[job])
			if !merged[job].isWatched() {
				return old
			}
			return merged[job].encode()
		})
		if err != nil {
			return err
		}
		w.mu.Lock()
		for _, key := range refused {
			merged[idOf(key)] = record{}
			w.view.refuse(idOf(key))
		}
		for job, r := range merged {
			w.unsent.sent(job, parts[job])
			w.view.set(job, r, time.Now())
		}
		w.mu.Unlock()
	}
	return nil
}

// read replaces the view of a project, or of all for uuid.Nil.
func (w *Watcher) read(ctx context.Context, project uuid.UUID) error {
	group := ""
	if project != uuid.Nil {
		group = project.String()
	}
	asked := time.Now()
	rows, err := w.storage.Rows(ctx, listName, group)
	if err != nil {
		return err
	}
	found := make(map[id]record, len(rows))
	for _, row := range rows {
		found[idOf(row.Key)] = parse(row.Value)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for job := range found {
		w.view.set(job, w.withUnsent(job, found[job]), asked)
	}
	w.view.keepOnly(project, found, asked)
	return nil
}

// checkDue reads the rows whose time has come. Most likely, their jobs have succeeded at another gateway.
func (w *Watcher) checkDue(ctx context.Context) error {
	asked := time.Now()
	w.mu.Lock()
	due := w.view.due(asked)
	w.mu.Unlock()
	for jobs := range slices.Chunk(due, rowsPerCall) {
		values, err := w.storage.Get(ctx, listName, keysOf(jobs))
		if err != nil {
			return err
		}
		w.mu.Lock()
		for i, job := range jobs {
			w.view.set(job, w.withUnsent(job, parse(values[i])), asked)
		}
		w.mu.Unlock()
	}
	return nil
}

// withUnsent adds what couldn't be written yet to a stored row. The caller holds mu.
func (w *Watcher) withUnsent(job id, r record) record {
	if part, ok := w.unsent.parts[job]; ok && r.isWatched() {
		return r.with(part)
	}
	return r
}

func keysOf(jobs []id) []lists.Key {
	keys := make([]lists.Key, len(jobs))
	for i, job := range jobs {
		keys[i] = job.key()
	}
	return keys
}
