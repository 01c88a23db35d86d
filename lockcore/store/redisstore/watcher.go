package redisstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
)

const (
	checkInterval = 250 * time.Millisecond
	topologyPause = 25 * time.Millisecond // for go-redis to learn about a primary that a redirect has named
	mostRedirects = 8                     // in one check; a node with more of them has lost its slots

	// Releases that were put back stay in Redis for twice as long; see LATEST_RESTORE in write.lua. A gateway that
	// comes later with its leases starts another epoch, so that the others put their releases back again.
	lateAfter = time.Minute
)

// watcher checks one primary for losses of data, and puts back what the gateway remembers.
type watcher struct {
	recovery *recovery
	addr     string // empty outside a cluster
	ctx      context.Context
	stop     context.CancelFunc
	asked    chan chan error // requests for a check
	writes   uint64          // of the ledger at the last check
	missed   int64           // an epoch that the gateway has noticed too late, or 0

	dials     atomic.Uint64
	latest    atomic.Pointer[epoch]
	trusted   atomic.Pointer[epoch] // the latest, once everything is back; nil after a failed check
	restoring atomic.Bool
	failure   atomic.Pointer[string] // why leases can't be put back; nil if none are due
}

// trustedEpoch returns the epoch to decide with. Each new connection calls for a new check, and so
// does an overdue one: another gateway may have prolonged the pause.
func (w *watcher) trustedEpoch() *epoch {
	if e := w.trusted.Load(); e != nil && e.dials == w.dials.Load() && time.Since(e.received) < 3*checkInterval {
		return e
	}
	return unchecked
}

// run checks the node until it's no longer a primary of the cluster, or the store is closed.
func (w *watcher) run() {
	defer w.stop()
	ticker := time.NewTicker(checkInterval)
	defer ticker.Stop()
	for err := w.check(); !errors.Is(err, store.ErrGone); {
		select {
		case <-w.ctx.Done():
			return
		case <-ticker.C:
			if !w.canRest() {
				err = w.check()
			}
		case result := <-w.asked:
			err = w.check()
			result <- err
		}
	}
}

// canRest reports whether a check can be left out. A lock request gets one first anyway. An idle gateway still checks
// now and then, and after a new connection, so that the pause after a restart is over when the next request comes.
func (w *watcher) canRest() bool {
	e := w.trusted.Load()
	isRecent := e != nil && e.dials == w.dials.Load() && time.Since(e.received) < idleInterval
	return isRecent && w.recovery.store.isIdle()
}

// checkNow waits for a check that starts after the call. Its error is store.ErrGone, or one for a caller of Decide.
func (w *watcher) checkNow(ctx context.Context) error {
	if w.restoring.Load() { // that may take longer than a batch should wait
		return store.ErrRecovering
	}
	switch err := w.ask(ctx); {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrGone):
		sleep(ctx, topologyPause)
		return err
	case w.restoring.Load():
		return store.ErrRecovering
	default:
		return fmt.Errorf("%w: checking Redis for lost data: %w", store.ErrNotApplied, err)
	}
}

func (w *watcher) ask(ctx context.Context) error {
	for asked, result := w.asked, make(chan error, 1); ; {
		select {
		case asked <- result:
			asked = nil
		case err := <-result:
			return err
		case <-w.ctx.Done():
			return store.ErrGone
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (w *watcher) check() error {
	server, err := w.readEpoch(0)
	if err == nil && w.missed == w.latest.Load().id {
		server, err = w.readEpoch(0)
	}
	if err == nil {
		err = w.restore(server)
	}
	if err != nil {
		w.trusted.Store(nil)
		return err
	}
	e, r := w.latest.Load(), w.recovery
	w.trusted.Store(e)
	r.ledger.Sweep(e.now)
	if e.blind {
		r.store.warnOnce("scripts can't read master_replid from INFO, so recovery can miss a failover, a restart or an eviction: " +
			"check the Redis user's rights, or use a server that allows INFO in scripts")
	}
	if r.ledger.Stats().Forgotten > 0 {
		r.store.warnOnce("this gateway has more leases than it can remember, so a recovery may miss some: add gateways", "limit", mostRemembered)
	}
	return nil
}

// readEpoch updates w.latest, and makes the pause last for at least hold. In a cluster, the primary's record
// is in the first of its slots that isn't on the way to another node.
func (w *watcher) readEpoch(hold time.Duration) (*redis.Client, error) {
	s, redirects := w.recovery.store, 0
	ctx, cancel := context.WithTimeout(w.ctx, s.timeout)
	defer cancel()
	for project, server := range s.probesAt(ctx, w.addr) {
		if err := w.readEpochAt(ctx, server, project, hold); s.cluster == nil || !isElsewhere(err) {
			return server, err
		}
		if redirects++; redirects == mostRedirects {
			break
		}
	}
	return nil, store.ErrGone
}

func (w *watcher) readEpochAt(ctx context.Context, server *redis.Client, project uuid.UUID, hold time.Duration) error {
	r, known := w.recovery, w.knownAt(project)
	// The record's time is only updated after changes, so that an idle gateway writes nothing.
	dials, writes := w.dials.Load(), r.ledger.Stats().Writes
	reply, err := epochScript.Run(ctx, server, epochKeys(project),
		known.record, known.project != project, r.pause.Microseconds(), hold.Microseconds(), writes != w.writes, w.missed).Text()
	if err != nil {
		return err
	}
	e, err := parseEpoch(reply)
	if err != nil {
		return err
	}
	e.project = project
	e.dials = dials
	w.writes = writes
	w.adopt(e, known)
	return nil
}

// knownAt returns the epoch that the gateway expects in the slot of a project. Its id is 0 if it expects none.
func (w *watcher) knownAt(project uuid.UUID) *epoch {
	if last := w.latest.Load(); last != nil && last.project != project {
		return last
	}
	found, _ := w.recovery.known.Load(project)
	if known, ok := found.(*epoch); ok {
		return known
	}
	return &epoch{project: project}
}

// adopt makes e the latest epoch. If it follows a loss, adopt marks what has to be put back.
func (w *watcher) adopt(e, known *epoch) {
	r := w.recovery
	w.latest.Store(e)
	r.known.Store(e.project, e)
	r.known.CompareAndDelete(known.project, known)
	if e.id == known.id || !e.followsLoss() {
		return
	}
	w.trusted.Store(nil)
	w.missed = 0
	if anyLease := r.ledger.Review(w.addr, e.withLineage(), e.now); anyLease && e.now-e.id > lateAfter.Microseconds() {
		w.missed = e.id
	}
	if left := time.Duration(e.pausedUntil-e.now) * time.Microsecond; known.id != 0 || left > 0 { // not long before this gateway started
		r.reportLoss(e)
		w.log().Warn("Redis may have lost data: no locks are granted while the gateways put leases back",
			"cause", e.cause, "pause_left", max(0, left).Round(time.Millisecond).String())
	}
}

func (w *watcher) log() *slog.Logger {
	if w.addr == "" {
		return w.recovery.store.log
	}
	return w.recovery.store.log.With("primary", w.addr)
}
