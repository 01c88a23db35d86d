// Package nameset keeps a gateway in sync with a set of names in its lock store. The set records the settings that the
// store's gateways have used (package inuse) and the keys that they've revoked (package revocations).
//
// The set only grows. A gateway adds names only once it's in use, so a failed start or a check affects no other
// gateway. It rereads the set every minute and just before it stops, and restores any names that the store has lost.
package nameset

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/wait"
)

const (
	retryDelay  = 500 * time.Millisecond
	outageDelay = 10 * time.Second // longest delay between attempts; some providers charge for failed commands

	// RereadInterval is how often a gateway rereads the set, since other gateways add names and Redis can lose them.
	RereadInterval = time.Minute

	// reportAfter is the number of consecutive failed writes that [Follower.WriteErr] reports.
	reportAfter = 3

	// warnAfter is the number of consecutive failures that causes a warning. A brief outage doesn't need one, because
	// the store's circuit breaker reports it.
	warnAfter = 20
)

// Storage is a lock store's set of names. All stores in this module implement it.
type Storage interface {
	// InUse returns the names, in any order. It writes nothing.
	InUse(ctx context.Context) ([]string, error)

	// AddInUse adds one or more names, skipping those that the set already has.
	AddInUse(ctx context.Context, names ...string) error
}

// Subject is responsible for one kind of name. Its methods are safe for concurrent use and do no I/O.
type Subject interface {
	// Load receives the whole set after each read or write. It must not modify names.
	Load(names []string)

	// Unsaved returns the names to add. It's called twice a second, but not before the first Load.
	Unsaved() []string
}

// Config holds what a Follower needs.
type Config struct {
	Storage  Storage
	Subjects []Subject
	Timeout  time.Duration // time limit for one attempt
	IsDown   func() bool   // reports whether the store is known to be failing, without contacting it
	Logger   *slog.Logger
}

// Follower keeps its subjects and the store in sync. A nil Follower does nothing.
type Follower struct {
	config Config

	syncing  sync.Mutex // keeps an older copy of the set from replacing a newer one
	mayWrite atomic.Bool
	wasRead  atomic.Bool
	hasNames atomic.Bool // true once the store has had a name, which it could lose

	failedWrites int                   // consecutive; guarded by syncing
	writeErr     atomic.Pointer[error] // see WriteErr

	stop    context.CancelFunc
	running sync.WaitGroup
}

// Follow makes the first attempt before it returns. It continues in the background until Close is called.
func Follow(config Config) *Follower {
	ctx, stop := context.WithCancel(context.Background())
	f := &Follower{config: config, stop: stop}
	err := f.sync(ctx)
	f.running.Go(func() { f.repeat(ctx, err) })
	return f
}

// repeat calls sync until ctx ends. err is the result of the first attempt.
func (f *Follower) repeat(ctx context.Context, err error) {
	for {
		for failures := 1; err != nil; failures++ {
			if failures == warnAfter {
				f.config.Logger.Warn("can't read or update the store's record of revoked keys and of the settings in use; will retry", "error", err)
			}
			if !f.waitToRetry(ctx, failures) {
				return
			}
			err = f.sync(ctx)
		}

		if !waitUntil(ctx, RereadInterval, f.hasWrites) {
			return
		}
		err = f.sync(ctx)
	}
}

// waitToRetry waits for the store to come back if it's down. Otherwise it backs off. It returns false if ctx ends first.
func (f *Follower) waitToRetry(ctx context.Context, failures int) bool {
	if f.config.IsDown() {
		return waitUntil(ctx, outageDelay, func() bool { return !f.config.IsDown() })
	}
	return wait.Sleep(ctx, min(time.Duration(failures)*retryDelay, outageDelay))
}

// waitUntil waits until isDue reports true, but no longer than limit. It returns false if ctx ends first.
func waitUntil(ctx context.Context, limit time.Duration, isDue func() bool) bool {
	began := time.Now()
	for wait.Sleep(ctx, retryDelay) {
		if isDue() || time.Since(began) >= limit {
			return true
		}
	}
	return false
}

// sync reads the set and adds the names that it lacks.
func (f *Follower) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, f.config.Timeout)
	defer cancel()

	f.syncing.Lock()
	defer f.syncing.Unlock()

	names, err := f.config.Storage.InUse(ctx)
	if err != nil {
		return err
	}
	f.load(names)

	if added := f.unsaved(); len(added) > 0 {
		if err := f.config.Storage.AddInUse(ctx, added...); err != nil {
			if f.failedWrites++; f.failedWrites >= reportAfter {
				f.writeErr.Store(&err)
			}
			return err
		}
		f.load(slices.Concat(names, added))
	}

	f.failedWrites = 0
	f.writeErr.Store(nil)
	return nil
}

func (f *Follower) load(names []string) {
	for _, subject := range f.config.Subjects {
		subject.Load(names)
	}

	f.wasRead.Store(true)
	if len(names) > 0 {
		f.hasNames.Store(true)
	}
}

// unsaved returns the names that are due to be added.
func (f *Follower) unsaved() (names []string) {
	if !f.mayWrite.Load() || !f.wasRead.Load() {
		return nil
	}

	for _, subject := range f.config.Subjects {
		names = append(names, subject.Unsaved()...)
	}
	return names
}

func (f *Follower) hasWrites() bool { return len(f.unsaved()) > 0 }

// AllowWrites lets the Follower add names, once the gateway is listening or has received a request. It's cheap enough to
// call for each one.
func (f *Follower) AllowWrites() {
	if f != nil && !f.mayWrite.Load() {
		f.mayWrite.Store(true)
	}
}

// CatchUp syncs immediately if the set hasn't been read or names are waiting to be added. It keeps a gateway from
// becoming ready before it has done both.
func (f *Follower) CatchUp(ctx context.Context) {
	if f == nil {
		return
	}

	isRetrying := f.WriteErr() != nil // the background work then spaces out the attempts
	if !f.wasRead.Load() || (f.hasWrites() && !isRetrying) {
		_ = f.sync(ctx) // the background retries report a lasting failure
	}
}

// WriteErr returns an error while writes keep failing.
func (f *Follower) WriteErr() error {
	if f == nil {
		return nil
	}
	if err := f.writeErr.Load(); err != nil {
		return *err
	}
	return nil
}

// Close stops the background work. It first adds the names that the store lacks, or has lost since the last read.
func (f *Follower) Close() error {
	if f == nil {
		return nil
	}
	f.stop()
	f.running.Wait()

	mayLackNames := f.hasNames.Load() || !f.wasRead.Load() || f.hasWrites()
	if f.mayWrite.Load() && mayLackNames && !f.config.IsDown() {
		if err := f.sync(context.Background()); err != nil {
			f.config.Logger.Warn("can't update the store's record of revoked keys and of the settings in use", "error", err)
		}
	}
	return nil
}
