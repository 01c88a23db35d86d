package quota

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/creditbucket"
)

// heldLevels is one request's part in what the gateway knows about levels. It has four steps: Limiter.hold comes before the
// store counts the request, and take adds it to the memory. At its end, settle comes before the store's settlement, and
// release after that.
type heldLevels struct {
	limiter    *Limiter
	project    uuid.UUID
	levels     []heldLevel // sorted like the request's limits
	hasPermits bool
}

type heldLevel struct {
	key   levelKey
	taken int64 // what the memory has counted

	// These two are only for a bucket.
	rule     creditbucket.Limit
	estimate int64
}

// hold adds a request's cost to the estimates. That can't wait for the store's reply, because the refusal of a simultaneous
// request may be read first.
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

// take adds the request to all of its levels in the memory, or returns the one that refuses it. If the memory decides, take
// also sets the levels to its counts. Otherwise only a lack of permits refuses the request.
func (h *heldLevels) take(all limits, decides bool) (refusedBy *limit) {
	c := &h.limiter.levels
	c.mu.Lock()
	defer c.mu.Unlock()

	now := time.Now()
	if refusedBy = c.refuseLocked(h.project, all, decides, now); refusedBy != nil {
		return refusedBy
	}

	next := 0 // position in h.levels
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

// settle corrects the buckets in the memory by the request's true cost, and frees the permits unless it's to keep them.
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

// release ends what was true only until the store had the same settlement: the estimates, and the refusals of other requests.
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

// change returns what a settlement adds to the level.
func (l *heldLevel) change(credits int64, keepsPermits bool) int64 {
	switch {
	case l.key.isBucket():
		return credits - l.taken
	case keepsPermits:
		return 0
	}
	return -l.taken
}
