package pgstore

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/internal/waitline"
	"github.com/project-locks/gateway/ratelimit"
)

// scope identifies the records that a transaction reads.
type scope struct {
	projects map[uuid.UUID]bool
	locks    lockSet
	lines    lockSet
	callers  columns // project, caller
	days     columns // project, caller
	windows  columns // project, seconds, id

	hasWindow map[windowID]bool // set of the rows in the windows field, used to skip duplicates
}

// lockSet lists leases or wait queues without duplicates. A batch can contain hundreds of polls for the same queue and
// slots. Reading those records once per poll would keep the batch's projects locked long enough to block other gateways.
type lockSet struct {
	rows columns                 // project, key or queue name
	has  map[backend.LockID]bool // the entries in rows
}

func (s *lockSet) add(project uuid.UUID, key string) {
	id := backend.LockID{Project: project, Key: key}
	if s.has[id] {
		return
	}

	if s.has == nil {
		s.has = map[backend.LockID]bool{}
	}
	s.has[id] = true
	s.rows.add(project, key)
}

func (s *scope) addProject(id uuid.UUID) {
	if s.projects == nil {
		s.projects = map[uuid.UUID]bool{}
	}
	s.projects[id] = true
}

// add adds the records that a request needs.
func (s *scope) add(charge ratelimit.Charge, command lockcore.Command) {
	s.addProject(charge.Project)
	if command.Op != lockcore.NoOp && command.Op != lockcore.List {
		for _, key := range waitline.Keys(command) {
			s.locks.add(charge.Project, key)
		}
	}
	if name := waitline.Name(command); name != "" {
		s.lines.add(charge.Project, name)
	}

	if charge.CallerLimit != ratelimit.Unlimited {
		s.callers.add(charge.Project, charge.Caller)
	}
	if charge.CallerDayLimit != ratelimit.Unlimited {
		s.addDay(charge)
	}
	s.addLimits(&charge)
}

// records is a transaction's in-memory copy of its rows. Each request sees the changes made by earlier requests.
type records struct {
	now      time.Time
	waited   time.Duration               // how long it took to get the locks
	projects map[uuid.UUID]*project      // the projects that the transaction has locked
	skipped  map[uuid.UUID]transactionID // the skipped projects, each with the transaction blocking it
	leases   trackedRows[backend.LockID, lease]
	lines    map[backend.LockID]string          // wait queues as they were read
	queues   map[backend.LockID]*waitline.Queue // wait queues that requests have used
	callers  trackedRows[callerID, ratelimit.Window]
	days     trackedRows[callerID, dayRow]
	windows  trackedRows[windowID, windowRow]
	isFull   bool      // the disk was full recently, so don't add callers to the days or windows table
	released []string  // notifications to send
	more     pgx.Batch // extra statements to run before the commit
}

type project struct {
	lastFencingToken int64
	leases           int64               // number of leases that haven't ended
	windows          [2]ratelimit.Window // indexed by ratelimit.Counter
}

type lease struct {
	lockcore.Lease
	awaited bool // a request is waiting for this lock, so its release must be announced
}

type callerID struct{ project, caller uuid.UUID }

func newRecords() *records {
	return &records{
		projects: map[uuid.UUID]*project{},
		leases:   trackedRows[backend.LockID, lease]{},
		lines:    map[backend.LockID]string{},
		queues:   map[backend.LockID]*waitline.Queue{},
		callers:  trackedRows[callerID, ratelimit.Window]{},
		days:     trackedRows[callerID, dayRow]{},
		windows:  trackedRows[windowID, windowRow]{},
	}
}

// decide applies the rules to one request and updates the in-memory records. The skipsLines flag saves disk space by
// hiding the wait queue from all requests except waiters' polls. A release then leaves the stored queue unchanged and
// doesn't reserve the lock for the next waiter.
func (r *records) decide(charge ratelimit.Charge, command lockcore.Command, skipsLines bool) (waitline.Outcome, error) {
	p := r.projects[charge.Project]
	if p == nil {
		return waitline.Outcome{}, errBlocked
	}

	// Collect the records that the command reads.
	keys := waitline.Keys(command)
	caller := callerID{charge.Project, charge.Caller}
	before := waitline.Records{
		Leases:           make([]lockcore.Lease, len(keys)),
		LastFencingToken: p.lastFencingToken,
		Held:             p.leases,
		Quota:            ratelimit.Windows{Project: p.windows[charge.Counter], Caller: r.callers.get(caller)},
	}
	if charge.CallerDayLimit != ratelimit.Unlimited {
		before.Quota.Day = r.dayOf(charge)
	}
	if charge.Limits.Len() > 0 {
		before.Quota.Counts, before.Quota.Space = r.countsOf(&charge)
	}
	for i, key := range keys {
		before.Leases[i] = r.leases.get(backend.LockID{Project: charge.Project, Key: key}).Lease
	}

	queue := waitline.NewQueue("")
	hidesQueue := skipsLines && command.Poll.Gateway == 0
	if name := waitline.Name(command); name != "" && !hidesQueue {
		queue = r.queueOf(backend.LockID{Project: charge.Project, Key: name})
	}

	// Make the decision and record its changes for later requests and the commit.
	o := queue.Serve(before, charge, command, r.now)
	p.lastFencingToken = o.LastFencingToken
	p.windows[charge.Counter] = o.Quota.Project
	r.callers.set(caller, o.Quota.Caller)

	if o.Quota.Day != before.Quota.Day {
		r.setDay(charge, o.Quota.Day)
	}
	if o.Quota.Counts != before.Quota.Counts {
		r.setCounts(&charge, o.Quota.Counts)
	}
	for i, key := range keys {
		r.updateLease(backend.LockID{Project: charge.Project, Key: key}, o.Leases[i], command, o.Decision.Lease)
	}
	for _, n := range o.Notices {
		r.released = append(r.released, notification(backend.LockID{Project: charge.Project, Key: n.Key})+" "+n.Waiter)
	}
	return o, nil
}

// updateLease stores a lock's state after a command, including whether a request is waiting for the lock. If one is,
// the lock's release is announced even if its wait queue is empty. The waiter may have no place in the queue, because the
// queue was full or a wrapper around the store hides it.
func (r *records) updateLease(lock backend.LockID, after lockcore.Lease, command lockcore.Command, result lockcore.Result) {
	before := r.leases.get(lock)
	stillAwaited := before.awaited && before.FencingToken == after.FencingToken
	refusedBy := result.Verdict == lockcore.LockHeld && result.Held() && result.FencingToken == after.FencingToken
	nowAwaited := refusedBy && command.Waiting == lockcore.First
	r.setLease(lock, lease{after, stillAwaited || nowAwaited})

	if before.awaited && after == (lockcore.Lease{}) {
		r.released = append(r.released, notification(lock))
	}
}

// setLease stores a lease and updates its project's lease count.
func (r *records) setLease(lock backend.LockID, l lease) {
	if r.now.Before(r.leases.get(lock).FreeAt()) {
		r.projects[lock.Project].leases--
	}
	if r.now.Before(l.FreeAt()) {
		r.projects[lock.Project].leases++
	}
	r.leases.set(lock, l)
}
