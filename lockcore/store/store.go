// Package store defines [Store], for authors of lock stores. An application only has to choose one,
// with At of package boltstore, redisstore or pgstore.
//
// For each request a store applies two rules in one transaction: ratelimit.Take
// counts the request, then lockcore.Step runs its command. Package boltstore keeps
// locks in a local file, redisstore in Redis, and pgstore in PostgreSQL. To add another, implement
// [Store] with [Apply] and test it with storetest.Run.
//
// A store of your own applies caller_requests_per_day only if it saves ratelimit.Windows.Day. Implement [DayKeeper] to
// say that it does, or the gateway warns about that limit. [LimitKeeper] is the same for limits with other periods.
// A type that wraps a store has to implement [Wrapper], so that the gateway finds the store's history and metrics.
//
// This package also has the parts that stores share: a [Batcher] that groups concurrent calls,
// a [CircuitBreaker] for outages, and a [DenyCache] for projects over their quota.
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
	// Decide counts one request and, if the quota admits it, runs the command. Both
	// happen atomically, at one time of the store's clock. When Decide returns, the
	// result is as durable as the store can make it. A charge with a block, or one that isn't plain
	// (see Charge.IsPlain), always comes with lockcore.NoOp.
	//
	// When a lock is released while a request waits for it, at any gateway, the store calls the
	// function that it was opened with, at all gateways.
	//
	// A refused request is a Decision, not an error. An error means that the store
	// could not decide. It wraps ErrNotApplied if nothing was changed, or ErrUnknown
	// if the command may have been applied. Decide never sends a command again that
	// may have been applied, and it returns soon after ctx is done.
	Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (Decision, error)

	// Ping returns an error unless the store can decide requests and won't lose leases.
	Ping(ctx context.Context) error

	// Close ends pending calls and releases the store's resources.
	Close() error
}

// Freer is a Store that can free all locks of a project, for operators. Workers of the project that are still running
// would lose their locks, so stop them first.
type Freer interface {
	// FreeAll returns how many locks were held.
	FreeAll(ctx context.Context, project uuid.UUID) (freed int64, err error)
}

// Split is a Store whose parts fail independently, like the primaries of a Redis cluster.
type Split interface {
	Store
	// Part returns the store that keeps the records of a project. It doesn't block, and
	// returns the same pointer for all projects of a part.
	Part(project uuid.UUID) Store
}

// Decision is the outcome of one request.
type Decision struct {
	At    time.Time // time of the decision on the store's clock
	Quota ratelimit.Result
	Lease lockcore.Result // zero if the quota was exceeded
	Ended lockcore.Result // the lease that a release or force release ended, as a read showed it; zero if the lock was free
	Page  *Page           // the result of a lockcore.List that the quota has admitted; otherwise nil
	Turn  lockcore.Turn   // zero unless the store is a LineKeeper

	// Mark is the mark of a scheduled job. It's zero unless the command has a lockcore.Job and the store supports that.
	// For an acquire, it's the mark as a read shows it. For a release, it's the mark that records the success, with the
	// verdict Granted if the mark is new, and Observed otherwise.
	Mark lockcore.Result
}

// Page is a part of the locks that a project holds, in the order of their keys. It may have fewer
// locks than the limit, or none, even if there are more pages.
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
	// ErrNotApplied means that the store has not changed anything.
	ErrNotApplied = errors.New("not applied by the store")
	// ErrCorrupt means that a record of this project is damaged. The store itself is fine.
	ErrCorrupt = errors.New("corrupt record")
	// ErrFull is an ErrNotApplied: the store has no memory for a new lease. All other
	// commands still work.
	ErrFull = fmt.Errorf("%w: store is full", ErrNotApplied)
	// ErrSlotMigrating is an ErrNotApplied: this project's records are being moved to
	// another node. The store itself is fine.
	ErrSlotMigrating = fmt.Errorf("%w: slot is migrating", ErrNotApplied)
	// ErrIsolated marks an error that isn't an outage, because the store still decides other requests.
	// A store wraps it together with ErrNotApplied or ErrUnknown.
	ErrIsolated = errors.New("the store still decides other requests")
	// ErrDown is an ErrNotApplied: the circuit breaker is open, so the store was not asked.
	ErrDown = fmt.Errorf("%w: store is down", ErrNotApplied)
	// ErrGone is returned by Ping: this part of a Split store has no projects any more.
	ErrGone = errors.New("this part of the store has no projects any more")
	// ErrUnknown means that the command may or may not have been applied.
	ErrUnknown = errors.New("may or may not have been applied by the store")
)

// Probe implements Ping for stores. It acquires a lock, so it fails whenever a real acquire would. project must be
// reserved for probes, as uuid.Nil is; see [IsProbe]. Probe then releases the lock. Otherwise the next probe would only
// extend the lease, which even a full store allows.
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
