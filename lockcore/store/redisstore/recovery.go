package redisstore

import (
	"context"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

var _ store.Recoverer = (*Store)(nil)

// mostRemembered is the number of locks in the ledger.
const mostRemembered = 200_000

// recovery puts leases back after Redis has lost data. Gateways don't talk to each other for this.
//
// An epoch is a time in which a primary has lost nothing. Each gateway has a watcher for each primary, which
// checks it four times a second unless the gateway is idle, and before anything is decided on a new
// connection. The first one that finds signs of a loss starts a new epoch, with a pause in which only holders
// are served (epoch.lua). No gateway can decide with an older epoch (guard.lua). Before it uses the new one,
// it puts back what its ledger says (restore.lua, merge.lua).
//
// In a cluster, a script reads only its project's slot, where a new project looks like a flushed node. So a
// project's first lock request takes a check too, as does its first after its slot has moved or two epochs have
// passed. A move looks like a failover if the slot with the primary's record is the first to reach a new node, or
// moves while a gateway starts or none runs.
type recovery struct {
	store  *Store
	pause  time.Duration
	ledger *ledger.Ledger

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
	return &recovery{store: s, pause: pause, ledger: ledger.New(mostRemembered, s.addrOf), ctx: ctx, stop: stop, watchers: map[string]*watcher{}}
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

// followCluster finds new primaries. A gateway without requests has to find them within the pause too, unless
// it has nothing to put back.
func (r *recovery) followCluster() {
	var asked time.Time
	for more := true; more; more = sleep(r.ctx, checkInterval) {
		if time.Since(asked) < idleInterval && r.store.isIdle() && !r.anyUnchecked() {
			continue
		}
		asked = time.Now()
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
			r.ledger.Retire(addr)
			r.mu.Lock()
			defer r.mu.Unlock()
			delete(r.watchers, addr)
		})
	}
	return w
}

// anyUnchecked reports whether no primary is known yet, or the check of one has failed: it may have been replaced.
func (r *recovery) anyUnchecked() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, w := range r.watchers {
		if w.trusted.Load() == nil {
			return true
		}
	}
	return len(r.watchers) == 0
}

// watcherAt returns the watcher of a node, or nil.
func (r *recovery) watcherAt(addr string) *watcher {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.watchers[addr]
}

// freed remembers that an operator has ended a lease, through any gateway. So every gateway refuses
// its owner during a pause, and no recovery undoes FreeAll.
func (r *recovery) freed(database int64, lock store.LockID, fence, expires int64) {
	if database == int64(r.store.database) {
		r.ledger.Overhear(ledger.Change{Lock: lock, Version: ledger.Version{Fence: fence, Expires: expires}})
	}
}

// Recoveries implements store.Recoverer.
func (s *Store) Recoveries() store.Recoveries {
	r := s.recovery
	if r == nil {
		return store.Recoveries{}
	}
	stats := r.ledger.Stats()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Remembered = stats.Size
	r.report.Forgotten = stats.Forgotten

	report := r.report
	for _, w := range r.watchers {
		if failure := w.failure.Load(); failure != nil {
			report.Failure = *failure
		}
	}
	return report
}

func (r *recovery) reportLoss(e *epoch) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Count++
	r.report.Last = store.Recovery{At: e.received, Cause: e.cause}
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
