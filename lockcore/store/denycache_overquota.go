package store

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// overQuotaTracker tracks, for one project and one minute, the requests that the store may still admit although the
// project is over its quota. One instance tracks either renewals and releases, or polls. It keeps a runaway worker from
// flooding the store, and from using up the reserve that the other holders need.
type overQuotaTracker struct {
	mu sync.Mutex
	// refused has the time of each refusal. The store refuses a request whose sender doesn't hold the lock. A waiter
	// can still get the lock in this minute, at any gateway, so a refusal is only believed for recheckPause.
	refused map[overQuotaKey]time.Time
	renewed map[overQuotaKey]*renewals // leases that have used the reserve; the size of the reserve bounds their number
	nextAt  time.Time                  // earliest time for the next request, once refused is full
}

// overQuotaKey identifies a request that the store may admit over the quota.
type overQuotaKey struct {
	op    lockcore.Op // in its last second, a lease can still be released but not renewed
	key   string
	owner uuid.UUID
}

// renewals counts the renewals of one lease that have used the reserve.
type renewals struct {
	count int
	due   time.Time // when the lease needs its next renewal
}

const (
	// maxRefused is how many refused requests are remembered. Having more means a flood of requests with ever new lock
	// tokens. Only the store can tell the real holders from those, so requests are then slowed down, but not refused.
	maxRefused        = 1000
	overQuotaInterval = time.Millisecond // time between two requests that are slowed down
	maxOverQuotaDelay = 500 * time.Millisecond

	// freeRenewals is how often a lease may use the reserve before it only gets the renewals that it needs.
	freeRenewals = 60
)

func newOverQuotaTracker() *overQuotaTracker {
	return &overQuotaTracker{refused: map[overQuotaKey]time.Time{}, renewed: map[overQuotaKey]*renewals{}}
}

// mayPassOverQuota reports whether a request could be admitted over the quota: from the reserve, or as a free poll.
func mayPassOverQuota(charge ratelimit.Charge, c lockcore.Command) bool {
	if c.Op == lockcore.Acquire {
		return c.Poll.Gateway != 0
	}
	return charge.Reserve > 0 && (c.Op == lockcore.Renew || c.Op == lockcore.Release)
}

func overQuotaKeyOf(c lockcore.Command) overQuotaKey { return overQuotaKey{c.Op, c.Key, c.Owner} }

// takeShare counts a request, and reports whether it's within its lease's share of the reserve. The share is
// freeRenewals renewals, and after those one renewal per third of the TTL.
func (t *overQuotaTracker) takeShare(command lockcore.Command) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	r := t.renewed[overQuotaKeyOf(command)]
	if r == nil {
		return true
	}
	if r.count >= freeRenewals && time.Now().Before(r.due) {
		return false
	}

	r.count++
	r.due = time.Now().Add(command.TTL / 3)
	return true
}

// wasRefused reports whether the store has recently refused this request. After each recheckPause, it reports false
// once, so that one request asks the store again.
func (t *overQuotaTracker) wasRefused(command lockcore.Command) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	since, refused := t.refused[overQuotaKeyOf(command)]
	if refused && time.Since(since) >= recheckInterval {
		command.Key = strings.Clone(command.Key) // the map keeps this string, even when it overwrites an entry
		t.refused[overQuotaKeyOf(command)] = time.Now()
		return false
	}
	return refused
}

// delay returns how long a request has to wait before it goes to the store. It's 0 until maxRefused requests have been
// refused; from then on, requests are spaced by overQuotaInterval. The delay takes at most a quarter of the time until the
// deadline of ctx, which leaves the rest to the store.
func (t *overQuotaTracker) delay(ctx context.Context) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()

	if len(t.refused) < maxRefused {
		return 0
	}

	delay := min(max(time.Until(t.nextAt), 0), maxOverQuotaDelay)
	t.nextAt = time.Now().Add(delay + overQuotaInterval)
	if deadline, ok := ctx.Deadline(); ok {
		return min(delay, time.Until(deadline)/4)
	}
	return delay
}

// record notes what the store decided about a request.
func (t *overQuotaTracker) record(command lockcore.Command, admitted bool) {
	// Copy the key, so that the maps don't keep the whole request in memory.
	command.Key = strings.Clone(command.Key)
	t.mu.Lock()
	defer t.mu.Unlock()

	key := overQuotaKeyOf(command)
	if admitted {
		delete(t.refused, key)
	}

	switch {
	case !admitted && len(t.refused) < maxRefused:
		t.refused[key] = time.Now()
	case admitted && command.Op == lockcore.Renew && t.renewed[key] == nil:
		t.renewed[key] = &renewals{count: 1}
	}
}
