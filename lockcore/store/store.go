// Package store defines the [Store] interface that lock stores implement. An application only needs to choose an
// implementation by calling boltstore.At, redisstore.At or pgstore.At.
//
// A store handles each request in one transaction: ratelimit.Take counts the request, then lockcore.Step runs its
// command. Package boltstore keeps locks in a local file, redisstore in Redis, and pgstore in PostgreSQL. To add
// another backend, implement [Store] using [Apply] and test it with storetest.Run.
//
// A custom store enforces caller_requests_per_day only if it saves ratelimit.Windows.Day. Implement [DayKeeper] to
// declare that it does; otherwise the gateway warns about that limit. [LimitKeeper] does the same for limits with other
// periods. A type that wraps a store must implement [Wrapper] so that the gateway can find the store's history, wait
// queues and metrics.
package store

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// Store decides lock requests. Implementations are safe for concurrent use.
type Store interface {
	// Decide counts one request and, if the quota admits it, runs the command. Both happen atomically, at a single
	// instant on the store's clock. When Decide returns, the result is as durable as the store can make it.
	//
	// Two kinds of charge always come with lockcore.NoOp: one that counts requests in advance or refunds them, and one
	// for which Charge.IsPlain is false.
	//
	// If a lock is released while a request is waiting for it at any gateway, the store notifies every gateway through
	// the callback in Options.
	//
	// A refused request is a Decision, not an error. An error means that the store could not decide. It wraps
	// ErrNotApplied if nothing was changed, or ErrUnknown if the command may have been applied. Decide never retries a
	// command that may have been applied, and it returns soon after ctx is done.
	Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (Decision, error)

	// Ping returns an error if the store can't serve requests or is at risk of losing leases.
	Ping(ctx context.Context) error

	// Close ends pending calls and releases the store's resources.
	Close() error
}

// Freer is a Store that lets operators free all of a project's locks. Stop the project's workers first, since any that
// are still running lose their locks.
type Freer interface {
	// FreeAll frees all of the project's locks and returns how many were held.
	FreeAll(ctx context.Context, project uuid.UUID) (freed int64, err error)
}

// Split is a Store whose parts fail independently, like the primaries of a Redis cluster.
type Split interface {
	Store
	// Part returns the store that holds a project's records. It doesn't block, and it returns the same pointer for all
	// projects in the same part.
	Part(project uuid.UUID) Store
}

// Decision is the outcome of one request.
type Decision struct {
	At    time.Time // time of the decision on the store's clock
	Quota ratelimit.Result
	Lease lockcore.Result // zero if the quota was exceeded
	Ended lockcore.Result // the lease that a release or force release ended, as a read would report it; zero if the lock was free
	Page  *Page           // result of an admitted lockcore.List; otherwise nil
	Turn  lockcore.Turn   // zero unless the store keeps wait queues, as the built-in ones do

	// Mark describes the record of a scheduled job's last success. It's zero unless the command sets lockcore.Job and
	// the store supports jobs.
	//
	// For an acquire, Mark is the result of reading that record. For a release, its verdict is Granted if this release
	// wrote the record, or Observed if an existing record already covers the success. Mark is zero if the success
	// wasn't recorded.
	Mark lockcore.Result
}

// Page is one page of a project's held locks, sorted by key. It may contain fewer locks than the limit, or none at all,
// even if more pages follow.
type Page struct {
	Locks []Lock
	Next  string // the Command.After that selects the next page; empty on the last page
}

// Lock is a lock that isn't free.
type Lock struct {
	Key string
	lockcore.Result
}

var (
	// ErrNotApplied means that the store didn't change anything.
	ErrNotApplied = errors.New("not applied by the store")
	// ErrCorrupt means that one of this project's records is corrupt. The store itself is healthy.
	ErrCorrupt = errors.New("corrupt record")
	// ErrFull means that the store has no space for a new lease. All other commands still work. It wraps ErrNotApplied.
	ErrFull = fmt.Errorf("%w: store is full", ErrNotApplied)
	// ErrSlotMigrating means that this project's records are being moved to another node. The store itself is healthy.
	// It wraps ErrNotApplied.
	ErrSlotMigrating = fmt.Errorf("%w: slot is migrating", ErrNotApplied)
	// ErrIsolated marks an error that isn't an outage, because the store is still serving other requests. Stores wrap
	// it together with ErrNotApplied or ErrUnknown.
	ErrIsolated = errors.New("the store is still serving other requests")
	// ErrDown means that the circuit breaker is open, so the request never reached the store. It wraps ErrNotApplied.
	ErrDown = fmt.Errorf("%w: store is down", ErrNotApplied)
	// ErrRecovering means that the store may have lost data and the gateways are restoring leases. Recovery takes a few
	// seconds, during which the only lock requests served are renewals and releases by current holders. The error wraps
	// ErrNotApplied and ErrIsolated.
	ErrRecovering = fmt.Errorf("%w: leases are being recovered (%w)", ErrNotApplied, ErrIsolated)
	// ErrGone is returned by Ping when a part of a Split store no longer holds any projects.
	ErrGone = errors.New("this part of the store no longer holds any projects")
	// ErrUnknown means that the command may or may not have been applied.
	ErrUnknown = errors.New("may or may not have been applied by the store")
)

// Probe is a helper for implementing Ping. It acquires a lock, so it fails whenever a real acquire would. The project
// must be an ID reserved for probes, such as uuid.Nil; see [IsProbe].
//
// Probe then releases the lock. Otherwise the next probe would merely extend the lease, which succeeds even if the store is full.
func Probe(ctx context.Context, s Store, project uuid.UUID) error {
	charge := ratelimit.Charge{Project: project, Limit: math.MaxInt32}
	command := lockcore.Command{Op: lockcore.Acquire, Key: "ping", Owner: uuid.Max, TTL: lockcore.MinTTL}
	if _, err := s.Decide(ctx, charge, command); err != nil {
		return err
	}

	command.Op = lockcore.Release
	_, err := s.Decide(ctx, charge, command)
	return err
}

// IsProbe reports whether a project is reserved for Probe: uuid.Nil, or one that differs from
// uuid.Max only in its last four bytes.
func IsProbe(project uuid.UUID) bool {
	startsLikeMax := [12]byte(project[:]) == [12]byte(uuid.Max[:])
	return project == uuid.Nil || (startsLikeMax && project != uuid.Max)
}
