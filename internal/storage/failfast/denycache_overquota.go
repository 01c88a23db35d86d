package failfast

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// overQuotaTracker tracks requests that the store may still admit when a project is over its quota. Each tracker covers
// one project for one minute, and handles either polls or renewals and releases. It keeps a runaway worker from
// flooding the store or exhausting the reserve that other holders need.
type overQuotaTracker struct {
	mu sync.Mutex
	// refused records when the store refused each request, typically because the sender didn't hold the lock. The
	// sender may acquire the lock later in the minute, through any gateway, so an entry is trusted only for
	// recheckInterval.
	refused map[overQuotaKey]time.Time
	renewed map[overQuotaKey]*renewals // leases that have used the reserve; bounded by the reserve's size
	nextAt  time.Time                  // when the next throttled request may be sent; see maxRefused
}

// overQuotaKey identifies a request that the store may admit even though the quota is exhausted.
type overQuotaKey struct {
	op    lockcore.Op // matters because in a lease's last second, a renewal is refused but a release isn't
	key   string
	owner uuid.UUID
}

// renewals counts the renewals of one lease that have used the reserve.
type renewals struct {
	count int
	due   time.Time // when the lease needs its next renewal
}

const (
	// maxRefused is the maximum number of refused requests to track. Reaching it indicates a flood of distinct lock
	// tokens. From then on, requests are throttled. They can't simply be refused, because only the store knows which
	// tokens belong to real holders.
	maxRefused        = 1000
	overQuotaInterval = time.Millisecond // spacing between throttled requests
	maxOverQuotaDelay = 500 * time.Millisecond

	// freeRenewals is how many times a lease may use the reserve before it's limited to one renewal every TTL/3.
	freeRenewals = 60
)

func newOverQuotaTracker() *overQuotaTracker {
	return &overQuotaTracker{refused: map[overQuotaKey]time.Time{}, renewed: map[overQuotaKey]*renewals{}}
}

// mayPassOverQuota reports whether the store could admit a request even though the quota is exhausted. That applies to
// renewals and releases, which can use the reserve, and to polls, which may be exempt from the quota.
func mayPassOverQuota(charge ratelimit.Charge, c lockcore.Command) bool {
	if c.Op == lockcore.Acquire {
		return c.Poll.Gateway != 0
	}
	return charge.Reserve > 0 && (c.Op == lockcore.Renew || c.Op == lockcore.Release)
}

func overQuotaKeyOf(c lockcore.Command) overQuotaKey { return overQuotaKey{c.Op, c.Key, c.Owner} }

// takeShare counts a request and reports whether it fits within its lease's share of the reserve. A lease gets
// freeRenewals renewals, then one every TTL/3.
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

// wasRefused reports whether the store recently refused this request. It returns false once per recheckInterval, so
// that one request checks with the store again.
func (t *overQuotaTracker) wasRefused(command lockcore.Command) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	since, refused := t.refused[overQuotaKeyOf(command)]
	if refused && time.Since(since) >= recheckInterval {
		command.Key = strings.Clone(command.Key) // overwriting a map entry stores its key again, which would keep the request in memory
		t.refused[overQuotaKeyOf(command)] = time.Now()
		return false
	}
	return refused
}

// delay returns how long to hold a request before sending it to the store. It returns 0 until maxRefused requests have
// been refused, then spaces requests overQuotaInterval apart. To leave the store enough time, the delay is capped at a
// quarter of the time remaining in ctx.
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

// record updates the tracker with the store's decision on a request.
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
