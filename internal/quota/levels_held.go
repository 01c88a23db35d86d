package quota

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/creditbucket"
)

// heldLevels tracks the permits and bucket credits that one request holds in the gateway's memory. Its lifecycle is:
//
//  1. Limiter.hold creates it before the store counts the request.
//  2. The take method adds the request to the local counters.
//  3. When the request ends, the settle method runs before the reservation is settled in the store.
//  4. The release method runs after that settlement.
type heldLevels struct {
	limiter    *Limiter
	project    uuid.UUID
	levels     []heldLevel // in the same order as the request's limits
	hasPermits bool
}

type heldLevel struct {
	key   levelKey
	taken int64 // amount added to the local counter

	// These fields apply only to buckets.
	rule     creditbucket.Limit
	estimate int64
}

// hold creates a request's heldLevels and adds its estimated cost to l.estimates. Call it before the store call. The
// store may refuse a concurrent request because of this one, and that refusal may be handled first. Its Retry-After
// depends on the estimate.
func (l *Limiter) hold(project uuid.UUID, all limits) *heldLevels {
	h := &heldLevels{limiter: l, project: project}
	for i := range all {
		switch one := &all[i]; {
		case one.IsBucket():
			key := keyOfLevel(project, one)
			l.estimates.add(key, one.need)
			h.levels = append(h.levels, heldLevel{key: key, rule: one.bucketRule(), estimate: one.need})
		case one.IsLevel():
			h.levels = append(h.levels, heldLevel{key: keyOfLevel(project, one)})
		}
	}
	return h
}

// take adds the request to all of its local levels, or returns the level that refuses it. The decides flag means that
// the local counts are authoritative, in which case they are also copied to the limits. Without the flag, only a
// concurrency limit can refuse the request.
func (h *heldLevels) take(all limits, decides bool) (refusedBy *limit) {
	c := &h.limiter.levels
	c.mu.Lock()
	defer c.mu.Unlock()

	now := time.Now()
	if refusedBy = c.refuseLocked(h.project, all, decides, now); refusedBy != nil {
		return refusedBy
	}

	next := 0 // index into h.levels
	for i := range all {
		l := &all[i]
		if !l.IsLevel() {
			continue
		}
		level := &h.levels[next]
		next++

		after, isCounted := c.addLocked(level, l.need, now)
		if isCounted {
			level.taken = l.need
		}
		if decides && isCounted {
			l.setLevel(after, true)
		}
		h.hasPermits = h.hasPermits || isPermits(*l)
	}
	return nil
}

// settle adjusts the local buckets to the request's actual cost. Unless keepsPermits is set, it also releases the permits.
func (h *heldLevels) settle(credits int64, keepsPermits bool) {
	c := &h.limiter.levels
	c.mu.Lock()
	defer c.mu.Unlock()

	now := time.Now()
	for i := range h.levels {
		level := &h.levels[i]
		if change := level.change(credits, keepsPermits); change != 0 {
			c.addLocked(level, change, now)
		}
	}
}

// release cleans up after the request has been settled in the store. It removes the request's cost estimates. If the
// request gave a permit or credits back to a level, it also invalidates that level's cached refusal.
func (h *heldLevels) release(credits int64, keepsPermits bool) {
	for i := range h.levels {
		level := &h.levels[i]
		if level.change(credits, keepsPermits) < 0 {
			h.limiter.emptyLevels.noteReturn(level.key)
		}
		if level.key.isBucket() {
			h.limiter.estimates.add(level.key, -level.estimate)
		}
	}

	h.levels = slices.DeleteFunc(h.levels, func(level heldLevel) bool { return level.key.isBucket() || !keepsPermits })
}

// change returns the amount that settling adds to the level. It's negative for a refund or a released permit.
func (l *heldLevel) change(credits int64, keepsPermits bool) int64 {
	switch {
	case l.key.isBucket():
		return credits - l.taken
	case keepsPermits:
		return 0
	}
	return -l.taken
}
