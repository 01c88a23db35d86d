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

// appeals tracks the appeals of one project for one minute. An appeal is a request that the store may still admit
// although the project is over its quota. One instance tracks either renewals and releases, or polls. It keeps a
// runaway worker from flooding the store, and from using up the reserve that the other holders need.
type appeals struct {
	mu sync.Mutex
	// refused has the time of each refusal. The store refuses an appeal whose sender doesn't hold the lock. A waiter
	// can still get the lock in this minute, at any gateway, so a refusal is only believed for recheckPause.
	refused map[appeal]time.Time
	renewed map[appeal]*renewals // leases that have used the reserve; the size of the reserve bounds their number
	nextAt  time.Time            // earliest time for the next appeal, once refused is full
}

// appeal identifies a request that the store may admit over the quota.
type appeal struct {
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
	// maxRefused is how many refused appeals are remembered. Having more means a flood of requests with ever new lock
	// tokens. Only the store can tell the real holders from those, so appeals are then slowed down, but not refused.
	maxRefused     = 1000
	appealInterval = time.Millisecond // time between two appeals that are slowed down
	maxAppealDelay = 500 * time.Millisecond

	// freeRenewals is how often a lease may use the reserve before it only gets the renewals that it needs.
	freeRenewals = 60
)

func newAppeals() *appeals {
	return &appeals{refused: map[appeal]time.Time{}, renewed: map[appeal]*renewals{}}
}

// isAppeal reports whether a request could be admitted over the quota: from the reserve, or as a free poll.
func isAppeal(charge ratelimit.Charge, c lockcore.Command) bool {
	if c.Op == lockcore.Acquire {
		return c.Poll.Gateway != 0
	}
	return charge.Reserve > 0 && (c.Op == lockcore.Renew || c.Op == lockcore.Release)
}

func appealOf(c lockcore.Command) appeal { return appeal{c.Op, c.Key, c.Owner} }

// takeShare counts an appeal, and reports whether it's within its lease's share of the reserve. The share is
// freeRenewals renewals, and after those one renewal per third of the TTL.
func (a *appeals) takeShare(command lockcore.Command) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	r := a.renewed[appealOf(command)]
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

// wasRefused reports whether the store has recently refused this appeal. After each recheckPause, it reports false
// once, so that one request asks the store again.
func (a *appeals) wasRefused(command lockcore.Command) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	since, refused := a.refused[appealOf(command)]
	if refused && time.Since(since) >= recheckPause {
		command.Key = strings.Clone(command.Key) // the map keeps this string, even when it overwrites an entry
		a.refused[appealOf(command)] = time.Now()
		return false
	}
	return refused
}

// delay returns how long an appeal has to wait before it goes to the store. It's 0 until maxRefused appeals have been
// refused; from then on, appeals are spaced by appealInterval. The delay takes at most a quarter of the time until the
// deadline of ctx, which leaves the rest to the store.
func (a *appeals) delay(ctx context.Context) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()

	if len(a.refused) < maxRefused {
		return 0
	}

	delay := min(max(time.Until(a.nextAt), 0), maxAppealDelay)
	a.nextAt = time.Now().Add(delay + appealInterval)
	if deadline, ok := ctx.Deadline(); ok {
		return min(delay, time.Until(deadline)/4)
	}
	return delay
}

// record notes what the store decided about an appeal.
func (a *appeals) record(command lockcore.Command, admitted bool) {
	// Copy the key, so that the maps don't keep the whole request in memory.
	command.Key = strings.Clone(command.Key)
	a.mu.Lock()
	defer a.mu.Unlock()

	appeal := appealOf(command)
	if admitted {
		delete(a.refused, appeal)
	}

	switch {
	case !admitted && len(a.refused) < maxRefused:
		a.refused[appeal] = time.Now()
	case admitted && command.Op == lockcore.Renew && a.renewed[appeal] == nil:
		a.renewed[appeal] = &renewals{count: 1}
	}
}
