package pgstore

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// scope names the records that a transaction reads.
type scope struct {
	projects map[uuid.UUID]bool
	locks    columns // project, key
	callers  columns // project, caller
}

func (s *scope) addProject(id uuid.UUID) {
	if s.projects == nil {
		s.projects = map[uuid.UUID]bool{}
	}
	s.projects[id] = true
}

// add adds what a request needs.
func (s *scope) add(charge ratelimit.Charge, command lockcore.Command) {
	s.addProject(charge.Project)
	if command.Op != lockcore.NoOp && command.Op != lockcore.List {
		s.locks.add(charge.Project, command.Key)
	}
	if charge.CallerLimit != ratelimit.Unlimited {
		s.callers.add(charge.Project, charge.Caller)
	}
}

// records are the rows of a transaction in memory, where each request sees the changes of those before it.
type records struct {
	now      time.Time
	waited   bool                   // getting the locks took over a millisecond
	projects map[uuid.UUID]*project // those that the transaction has locked
	leases   table[store.LockID, lease]
	callers  table[callerID, ratelimit.Window]
	released []string  // notifications to send
	more     pgx.Batch // further statements to run before the commit
}

type project struct {
	lastFencingToken int64
	leases           int64               // that aren't free
	windows          [2]ratelimit.Window // by ratelimit.Counter
}

type lease struct {
	lockcore.Lease
	awaited bool
}

type callerID struct{ project, caller uuid.UUID }

func newRecords() *records {
	return &records{projects: map[uuid.UUID]*project{}, leases: table[store.LockID, lease]{}, callers: table[callerID, ratelimit.Window]{}}
}

// decide applies the rules to one request.
func (r *records) decide(charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	p := r.projects[charge.Project]
	if p == nil {
		return store.Decision{}, errBlocked
	}
	lock, caller := store.LockID{Project: charge.Project, Key: command.Key}, callerID{charge.Project, charge.Caller}
	before := r.leases.get(lock)
	after, d := store.Apply(store.Records{
		Lock:  lockcore.State{Lease: before.Lease, LastFencingToken: p.lastFencingToken, Leases: p.leases},
		Quota: ratelimit.Windows{Project: p.windows[charge.Counter], Caller: r.callers.get(caller)},
	}, charge, command, r.now)
	p.lastFencingToken, p.windows[charge.Counter] = after.Lock.LastFencingToken, after.Quota.Project
	r.callers.set(caller, after.Quota.Caller)

	stillAwaited := before.awaited && before.FencingToken == after.Lock.Lease.FencingToken
	waits := command.Waiting == lockcore.First && d.Lease.Verdict == lockcore.LockHeld
	r.setLease(lock, lease{after.Lock.Lease, stillAwaited || waits})
	if before.awaited && d.Lease.Verdict == lockcore.Released {
		r.released = append(r.released, notification(lock))
	}
	return d, nil
}

// setLease keeps the project's number of leases right.
func (r *records) setLease(lock store.LockID, l lease) {
	if r.now.Before(r.leases.get(lock).FreeAt()) {
		r.projects[lock.Project].leases--
	}
	if r.now.Before(l.FreeAt()) {
		r.projects[lock.Project].leases++
	}
	r.leases.set(lock, l)
}
