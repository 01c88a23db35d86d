package quota

import (
	"hash/maphash"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/lru"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/ratelimit"
)

// This file enforces the store's fixed windows in memory while the store fails.
//
// The counters start from zero, unless the store last reported the window as full. Tracking the store's counts more
// closely would slow down every request while the store is healthy. The store never learns these counts either, so a
// window that spans an outage can admit its limit once in the store and once more on each gateway.

// maxFallbackCounts is the size of each cache in fallbackCounts. A full cache takes about 13 MB.
const maxFallbackCounts = 100_000

// fallbackCounts holds the counters for the requests that the store failed to count. The zero value is ready to use.
type fallbackCounts struct {
	mu sync.Mutex

	// Callers have a cache of their own, so that a client with many addresses can't evict a project's counters. The
	// keys are hashes with a random seed, which saves memory and keeps clients from forcing a collision.
	shared, perCaller lru.Cache[uint64, fallbackCount]
}

type fallbackCount struct {
	used  int64
	reset int64 // end of the window, in Unix time
}

var fallbackSeed = maphash.MakeSeed()

// countInFallback counts the request against the fixed windows in subset. Like the store, it counts the request in
// either all of them or none.
func (k *check) countInFallback(all limits, subset limitSubset) error {
	isWindow := func(l limit) bool { return subset.has(&l) && l.field != inTotals }

	c := &k.limiter.fallback
	c.mu.Lock()
	defer c.mu.Unlock()

	// Read the clock under the lock. Otherwise a delayed request from the previous window could reset this one's count.
	now := time.Now()
	for i := range all {
		if l := &all[i]; isWindow(*l) {
			k.loadFallbackCount(l, now)
		}
	}
	if l := all.tightest(isWindow); l.isUsedUp() {
		return &Refusal{by: *l}
	}

	for i := range all {
		if l := &all[i]; isWindow(*l) {
			l.used++
			c.cacheFor(l).Add(k.fallbackKey(l), fallbackCount{used: l.used, reset: l.reset})
		}
	}
	return nil
}

// loadFallbackCount sets l's window and count. The caller must hold the lock.
func (k *check) loadFallbackCount(l *limit, now time.Time) {
	l.isKnown = true
	l.window = windowUntil(ratelimit.Limit{Period: l.Period}.End(now), l.Period, now)
	l.used = k.limiter.usedUp.countIn(k.keyOf(l), l.window)

	if count, _ := k.limiter.fallback.cacheFor(l).Get(k.fallbackKey(l)); count.reset == l.reset {
		l.used = max(l.used, count.used)
	}
}

// fallbackKey omits the limit's value, so that the count survives a change to the limit, as it does in the store.
func (k *check) fallbackKey(l *limit) uint64 {
	key := k.keyOf(l)
	key.allowed = 0
	return maphash.Comparable(fallbackSeed, key)
}

func (c *fallbackCounts) cacheFor(l *limit) lru.Cache[uint64, fallbackCount] {
	if c.shared == nil {
		c.shared = lru.NewUnlocked[uint64, fallbackCount](maxFallbackCounts)
		c.perCaller = lru.NewUnlocked[uint64, fallbackCount](maxFallbackCounts)
	}

	if l.Owner == limitdef.Caller {
		return c.perCaller
	}
	return c.shared
}
