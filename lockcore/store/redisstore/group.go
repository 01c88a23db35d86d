package redisstore

import (
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// largestGroup keeps one run of the script from blocking the server for more than a millisecond or two.
const largestGroup = 64

// kind is what the calls of an attempt have in common.
type kind struct {
	project        uuid.UUID
	counter        ratelimit.Counter
	limit, reserve int64
	counting

	locks   bool // they are lock operations, and not only counted
	guarded bool // recovery protects them
}

func (s *Store) kindOf(call *store.Call) kind {
	c, locks := &call.Charge, call.Command.Op != lockcore.NoOp
	return kind{
		project: c.Project, counter: c.Counter, limit: c.Limit, reserve: c.Reserve, counting: countingOf(c), locks: locks,
		guarded: locks && s.recovery != nil && !store.IsProbe(c.Project),
	}
}

// group puts calls of one kind into the same attempt. Most of what a request costs Redis can be shared: starting
// the script, and reading, writing and replicating the records of the project.
func (s *Store) group(calls []*store.Call) (attempts []*attempt) {
	latest := map[kind]*attempt{}
	for _, call := range calls {
		k := s.kindOf(call)
		a := latest[k]
		if a == nil || !a.hasRoomFor(&call.Command) {
			a = &attempt{kind: k}
			attempts, latest[k] = append(attempts, a), a
		}
		a.calls = append(a.calls, call)
	}
	return attempts
}

// hasRoomFor reports whether the script can take another command. It reads all leases and lines before it writes any, so
// each line can come only once. A list may take long, so it starts a new group.
func (a *attempt) hasRoomFor(c *lockcore.Command) bool {
	if c.Op == lockcore.List || len(a.calls) == largestGroup {
		return false
	}
	if !a.locks {
		return true
	}
	if hasSeveralLocks(c) || hasSeveralLocks(&a.calls[0].Command) {
		return false
	}
	base, slot := slots.Split(c.Key)
	sharesLine := func(other *store.Call) bool {
		if slot == 0 {
			return other.Command.Key == c.Key
		}
		otherBase, otherSlot := slots.Split(other.Command.Key)
		return otherSlot > 0 && otherBase == base
	}
	return !slices.ContainsFunc(a.calls, sharesLine)
}

// hasSeveralLocks reports whether a command has slots or a mark. It then has a run of the script to itself.
func hasSeveralLocks(c *lockcore.Command) bool { return c.Slots > 0 || c.Job.Marked }

// split returns an attempt for each call.
func (a *attempt) split() (attempts []*attempt) {
	for call := range slices.Chunk(a.calls, 1) {
		attempts = append(attempts, &attempt{kind: a.kind, calls: call, replaces: a.replaces})
	}
	return attempts
}
