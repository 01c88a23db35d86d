package redisstore

import (
	"fmt"
	"hash/maphash"
	"maps"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

const (
	mostRemembered = 200_000
	evictionSample = 16
	sweepInterval  = 10_000_000 // microseconds
)

// Values of change.epoch besides real epochs.
const (
	anyEpoch = -1 // another gateway has announced the change
	lost     = -2 // the change has to be put back
)

// change is the last thing that happened to a lock, as far as this gateway knows.
type change struct {
	owner             uuid.UUID // uuid.Nil for a release
	holder            string
	fence             int64
	expires, acquired int64 // milliseconds
	earlier           int64 // latest expiry that the lock had before, which another gateway may remember
	epoch             int64 // in which the primary last had the change
	at                int64 // when it got it, in microseconds
}

// changeOf returns what a decision has changed, if anything.
func changeOf(call *store.Call, epoch int64) (c change, changed bool) {
	d := &call.Decision
	c = change{epoch: epoch, at: d.At.UnixMicro()}
	switch l := &d.Lease; {
	case l.Verdict == lockcore.Granted, l.Verdict == lockcore.TakenOver, l.Verdict == lockcore.Extended:
		c.owner, c.holder = call.Command.Owner, l.Holder
		c.fence, c.expires, c.acquired = l.FencingToken, l.ExpiresAt.UnixMilli(), l.AcquiredAt.UnixMilli()
	case d.Ended.Held():
		c.fence, c.expires = d.Ended.FencingToken, d.Ended.ExpiresAt.UnixMilli()
	}
	return c, c.fence != 0
}

func (c *change) isRelease() bool { return c.owner == uuid.Nil }

// isOver reports whether this lease and the earlier ones would have ended by now, in microseconds.
func (c *change) isOver(now int64) bool { return hasEnded(max(c.expires, c.earlier), now) }

func hasEnded(expires, now int64) bool { return now/1000 >= expires+lockcore.Grace.Milliseconds() }

// expire turns a lease that has ended into a release of all earlier ones. The lease itself may have been
// renewed at another gateway.
func (c *change) expire(now int64) {
	if !c.isRelease() && hasEnded(c.expires, now) {
		c.owner, c.fence = uuid.Nil, c.fence-1
	}
}

// follows reports whether c came after old: replies don't arrive in order. It differs from merge.lua
// in that a renewal can shorten a lease.
func (c *change) follows(old *change) bool {
	if c.fence != old.fence {
		return c.fence > old.fence
	}
	return !old.isRelease() && (c.isRelease() || c.at >= old.at || c.expires > old.expires)
}

// record returns the change in the format of records.lua.
func (c *change) record() string {
	if c.isRelease() {
		return fmt.Sprintf("%s %d 0 0 ", c.owner, c.fence)
	}
	return fmt.Sprintf("%s %d %d %d %s", c.owner, c.fence, c.expires, c.acquired, c.holder)
}

// memory has the last change of each lock that this gateway has acknowledged, until its lease would end.
type memory struct {
	limit int
	seed  maphash.Seed

	mu        sync.Mutex
	changes   map[store.LockID]*change
	holders   [4096]string // recent names, by their hash
	version   uint64       // rises whenever a primary gets one of the changes
	forgotten uint64       // leases dropped because of the limit
	anyLost   bool
	sweptAt   int64
}

func newMemory(limit int) *memory {
	return &memory{limit: limit, seed: maphash.MakeSeed(), changes: map[store.LockID]*change{}}
}

// add needs m.mu. It copies strings, which are parts of a request or a reply.
func (m *memory) add(lock store.LockID, c change) {
	m.version++
	old := m.changes[lock]
	if old == nil {
		if len(m.changes) >= m.limit {
			m.evict(c.at)
		}
		old, lock.Key = new(change), strings.Clone(lock.Key)
		m.changes[lock] = old
	}
	if !c.follows(old) {
		return
	}
	c.earlier, c.holder = max(old.expires, old.earlier), m.share(c.holder)
	*old = c
}

// share returns a copy of a holder's name. The leases of one holder mostly get the same copy. Package unique
// would always find it, but costs more than it saves if each lease has a different holder.
func (m *memory) share(holder string) string {
	recent := &m.holders[maphash.String(m.seed, holder)%uint64(len(m.holders))]
	if *recent != holder {
		*recent = strings.Clone(holder)
	}
	return *recent
}

// evict drops one of a few random changes. Without a release, a lock is at worst taken for too long, so
// releases go first. Among leases, the oldest has most likely been renewed or released at another gateway.
func (m *memory) evict(now int64) {
	var oldest store.LockID
	seen := 0
	for lock, c := range m.changes {
		if c.isRelease() || hasEnded(c.expires, now) {
			delete(m.changes, lock)
			return
		}
		if seen == 0 || c.at < m.changes[oldest].at {
			oldest = lock
		}
		if seen++; seen == evictionSample {
			break
		}
	}
	delete(m.changes, oldest)
	m.forgotten++
}

// sweep drops what is over, unless it has done so recently.
func (m *memory) sweep(now int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if max(now-m.sweptAt, m.sweptAt-now) >= sweepInterval {
		m.sweptAt = now
		maps.DeleteFunc(m.changes, func(_ store.LockID, c *change) bool { return c.isOver(now) })
	}
}

// review marks the changes that a primary may have lost before its new epoch. has reports whether a project is there.
func (m *memory) review(e *epoch, has func(uuid.UUID) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for lock, c := range m.changes {
		switch {
		case !has(lock.Project):
		case e.kept(c):
			c.epoch = e.id
		default:
			c.epoch, m.anyLost = lost, true
		}
	}
}

// lostChange is a copy of a change that has to be put back.
type lostChange struct {
	lock store.LockID
	change
}

// lostAt returns what has to be put back at one primary.
func (m *memory) lostAt(now int64, has func(uuid.UUID) bool) (found []lostChange) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.anyLost {
		return nil
	}
	m.anyLost = false
	for lock, c := range m.changes {
		if c.epoch == lost && !c.isOver(now) {
			m.anyLost = true
			if has(lock.Project) {
				c.expire(now)
				found = append(found, lostChange{lock, *c})
			}
		}
	}
	return found
}

// restored notes that a primary has some changes again.
func (m *memory) restored(changes []lostChange, epoch, at int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.version++
	for _, done := range changes {
		if c := m.changes[done.lock]; c != nil && *c == done.change {
			c.epoch, c.at = epoch, at
		}
	}
}

type memoryStats struct {
	size               int
	version, forgotten uint64
}

func (m *memory) stats() memoryStats {
	m.mu.Lock()
	defer m.mu.Unlock()
	return memoryStats{len(m.changes), m.version, m.forgotten}
}
