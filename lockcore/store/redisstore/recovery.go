package redisstore

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
)

var _ store.Recoverer = (*Store)(nil)

// errLateReply is for a change whose reply arrived after the recovery that should have put it back.
var errLateReply = fmt.Errorf("%w (%w): Redis may have lost data since it replied", store.ErrUnknown, store.ErrIsolated)

// recovery puts leases back after Redis has lost data. Gateways don't talk to each other for this.
//
// An epoch is a time in which a primary has lost nothing. Each gateway has a watcher for each primary. The
// first one that finds signs of a loss starts a new epoch, with a pause in which only holders are
// served (epoch.lua). No gateway can decide with an older epoch (guard.lua). Before it uses the new one,
// it puts back the changes in its memory that the primary may have lost (restore.lua, merge.lua).
type recovery struct {
	store  *Store
	pause  time.Duration
	memory *memory

	started sync.Once
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	// The last epoch under each key, by the project of that key. After a failover in a cluster, it tells
	// the new primary's watcher what to expect.
	known sync.Map

	mu       sync.Mutex
	watchers map[string]*watcher // by address
	report   store.Recoveries
}

func newRecovery(s *Store, pause time.Duration) *recovery {
	ctx, stop := context.WithCancel(context.Background())
	return &recovery{store: s, pause: pause, memory: newMemory(mostRemembered), ctx: ctx, stop: stop, watchers: map[string]*watcher{}}
}

// start watches all primaries from now on.
func (r *recovery) start() {
	r.started.Do(func() {
		if r.store.cluster == nil {
			r.watch("")
		} else {
			r.running.Go(r.followCluster)
		}
	})
}

// followCluster finds new primaries. A gateway without requests has to find them within the pause too.
func (r *recovery) followCluster() {
	for more := true; more; more = sleep(r.ctx, checkInterval) {
		ctx, cancel := context.WithTimeout(r.ctx, 2*checkInterval) // it asks a random node, which may be frozen
		_ = r.store.cluster.ForEachMaster(ctx, func(_ context.Context, server *redis.Client) error {
			r.watch(server.Options().Addr)
			return nil
		})
		cancel()
	}
}

// watch returns the watcher of a node, and starts one if there is none.
func (r *recovery) watch(addr string) *watcher {
	r.mu.Lock()
	defer r.mu.Unlock()
	if w := r.watchers[addr]; w != nil {
		return w
	}
	w := &watcher{recovery: r, addr: addr, asked: make(chan chan error)}
	w.ctx, w.stop = context.WithCancel(r.ctx)
	if r.ctx.Err() == nil {
		r.watchers[addr] = w
		r.running.Go(func() {
			w.run()
			r.mu.Lock()
			defer r.mu.Unlock()
			delete(r.watchers, addr)
		})
	}
	return w
}

// watcherAt returns the watcher of a node, or nil.
func (r *recovery) watcherAt(addr string) *watcher {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watchers[addr]
}

// remember keeps the changes that the attempts have made, before their callers hear of them.
func (r *recovery) remember(attempts []*attempt, sent time.Time) {
	r.memory.mu.Lock() // so that a change either is late, or is there for the next review
	defer r.memory.mu.Unlock()
	for _, a := range attempts {
		if !a.guarded || a.failure != nil {
			continue
		}
		late := r.isLate(a.project, a.epoch, sent)
		for _, call := range a.calls {
			switch c, changed := changeOf(call, a.epoch); {
			case changed && late:
				call.Decision, call.Err = store.Decision{}, errLateReply
			case changed:
				r.memory.add(store.LockID{Project: a.project, Key: call.Command.Key}, c)
			}
		}
	}
}

// isLate reports whether the epoch of a change has ended. The project's primary also has another epoch if
// the project has just moved, but that one is neither new nor the next.
func (r *recovery) isLate(project uuid.UUID, epoch int64, sent time.Time) bool {
	w := r.watcherAt(r.store.addrOf(project))
	if w == nil {
		return false
	}
	e := w.latest.Load()
	return e != nil && e.id != epoch && e.followsLoss() && (e.previous == epoch || e.noticed.After(sent))
}

// freed remembers that an operator has ended a lease, through any gateway. So every gateway refuses
// its owner during a pause, and no recovery undoes FreeAll.
func (r *recovery) freed(database int64, lock store.LockID, fence, expires int64) {
	if database == int64(r.store.database) {
		r.memory.mu.Lock()
		defer r.memory.mu.Unlock()
		r.memory.add(lock, change{fence: fence, expires: expires, epoch: anyEpoch})
	}
}

// Recoveries implements store.Recoverer.
func (s *Store) Recoveries() store.Recoveries {
	r := s.recovery
	if r == nil {
		return store.Recoveries{}
	}
	memory := r.memory.stats()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Remembered, r.report.Forgotten = memory.size, memory.forgotten
	return r.report
}

func (r *recovery) reportLoss(e *epoch) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Count++
	r.report.Last = store.Recovery{At: e.noticed, Cause: e.cause}
}

func (r *recovery) reportRestored(t tally) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Restored += t.restored
	r.report.Conflicts += t.conflicts
	r.report.Last.Restored += t.restored
	r.report.Last.Conflicts += t.conflicts
}

func (r *recovery) close() {
	r.started.Do(func() {}) // it can't start any more
	r.mu.Lock()
	r.stop()
	r.mu.Unlock()
	r.running.Wait()
}

// sleep reports whether the time has passed before ctx was done.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
