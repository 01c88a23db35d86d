package failfast

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// DenyCache refuses requests from over-quota projects and callers without contacting the store, so that a flood from
// one doesn't slow down the others.
//
// The store may admit some requests even when the quota is exhausted. Renewals and releases can draw on the project's
// reserve, which is extra quota for lock holders. A poll that continues a long wait isn't counted at all. These
// requests still go to the store, unless it refused the same request within the last second or the lease is being
// renewed far too often.
//
// A DenyCache also keeps a runaway worker from exhausting its project's reserve. In each minute, a gateway lets one
// lease use the reserve for 60 renewals, and after that for one renewal every TTL/3. That adds up to at most about 100.
//
// Only the store knows whether a lock token holds a lease, so the cache can't filter out made-up tokens. Once a gateway
// has refused 1,000 such tokens for a project within a minute, it throttles all of the project's renewals and releases
// to 1,000 per second. No request is delayed by more than half a second.
type DenyCache struct {
	store store.Store

	mu      sync.RWMutex
	reset   time.Time                    // end of the current minute; all entries expire then, even those for daily limits
	entries map[ratelimit.Charge]*denial // the map key includes the limits, so changing a limit bypasses old entries
}

// denial is a cached decision showing that a project or caller has exhausted its quota. The decision is either a
// refusal or an admission that had to use the holders' reserve.
//
// The gateway's clock may differ from the store's, so it's used only to measure the time elapsed since the decision.
type denial struct {
	at             time.Time // time of the decision on the store's clock
	until          time.Time // when the denial expires, on the store's clock; see earliestWindowEnd
	quota          ratelimit.Result
	sent, received time.Time   // start and end of the call on the gateway's clock
	rechecking     atomic.Bool // set while a request checks whether the refusal still holds
	allowances
}

// allowances tracks requests that the store may admit even though the quota is exhausted. It covers the current minute.
// Requests from lease holders are tracked separately from waiters' polls, so that a flood of polls doesn't delay
// holders.
type allowances struct {
	holders, polls *overQuotaTracker
}

func newAllowances() allowances { return allowances{newOverQuotaTracker(), newOverQuotaTracker()} }

func (a allowances) of(command lockcore.Command) *overQuotaTracker {
	if command.Op == lockcore.Acquire {
		return a.polls
	}
	return a.holders
}

// recheckInterval is how long a refusal is served from the cache before one request checks with the store again. The
// check is needed because the store's clock may jump ahead to the next minute, which resets the quota early.
const recheckInterval = time.Second

// maxDenials is the cache size at which per-caller and per-route denials are no longer added. The store still refuses
// those requests.
const maxDenials = 10_000

// NewDenyCache wraps s.
func NewDenyCache(s store.Store) *DenyCache {
	return &DenyCache{store: s, entries: map[ratelimit.Charge]*denial{}}
}

// Decide implements Store. It calls the underlying store unless a cached denial applies to the request.
func (c *DenyCache) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	cached := c.lookup(charge)
	switch {
	case cached == nil: // neither the caller nor the project is known to be over its quota
	case mayPassOverQuota(charge, command) && !cached.of(command).wasRefused(command):
		// The store may admit this request even though the quota is exhausted. Send it there, unless the lease is being
		// renewed far too often.
		if !cached.of(command).takeShare(command) {
			return cached.refusal(), nil
		}
		time.Sleep(cached.of(command).delay(ctx))
	case cached.quota.Admitted: // the reserve is in use, but the store hasn't refused a request yet
	case time.Since(cached.received) >= recheckInterval && cached.rechecking.CompareAndSwap(false, true):
		// This one request checks whether the refusal still holds. Others are refused meanwhile.
		defer cached.rechecking.Store(false)
	default:
		return cached.refusal(), nil
	}

	return c.ask(ctx, charge, command, cached)
}

// refusal builds a refusal from the cached denial. It has to estimate the store's current time. The estimate errs on
// the early side, so that the Retry-After computed from it is never too short.
func (d *denial) refusal() store.Decision {
	refusal := store.Decision{At: d.at.Add(time.Since(d.received)), Quota: d.quota}
	refusal.Quota.Admitted = false
	if !refusal.At.Before(d.until) { // the window has just ended; keep the timestamp inside it to match the counts
		refusal.At = d.until.Add(-time.Microsecond)
	}
	return refusal
}

// Ping implements Store.
func (c *DenyCache) Ping(ctx context.Context) error { return c.store.Ping(ctx) }

// Close implements Store.
func (c *DenyCache) Close() error { return c.store.Close() }

// lookup returns the cached denial for a request's caller or project, or nil.
func (c *DenyCache) lookup(charge ratelimit.Charge) *denial {
	charge.Totals = nil

	c.mu.RLock()
	defer c.mu.RUnlock()
	if len(c.entries) == 0 {
		return nil
	}
	if d := c.entries[charge]; d.isCurrent() {
		return d
	}
	if d := c.entries[withoutCaller(charge)]; d.isCurrent() {
		return d
	}
	return nil
}

// isCurrent reports whether d is non-nil and still applies. Its estimate of the store's current time errs on the late
// side, so that no request is refused after the window has ended.
func (d *denial) isCurrent() bool {
	return d != nil && d.at.Add(time.Since(d.sent)).Before(d.until)
}

// withoutCaller returns the cache key for a project-wide denial.
func withoutCaller(charge ratelimit.Charge) ratelimit.Charge {
	charge.Caller = uuid.Nil
	charge.CallerLimit = ratelimit.Unlimited
	charge.CallerDayLimit = ratelimit.Unlimited
	return charge
}

// ask calls the store and caches any denial. The cached argument is the previous denial for this caller or project, or nil.
func (c *DenyCache) ask(ctx context.Context, charge ratelimit.Charge, command lockcore.Command, cached *denial) (store.Decision, error) {
	sent := time.Now()
	d, err := c.store.Decide(ctx, charge, command)
	if err != nil {
		return d, err
	}

	// Don't cache a refusal caused only by charge.Totals. A refund or a plan upgrade can make that quota available
	// again at any time.
	isDenied := !d.Quota.Admitted && (charge.Totals == nil || hasFullWindow(&charge, &d.Quota))
	charge.Totals = nil

	mayPass := mayPassOverQuota(charge, command)
	fromReserve := mayPass && charge.Limit != ratelimit.Unlimited && d.Quota.Used > charge.Limit
	switch {
	case d.Turn.Free: // an uncounted poll says nothing about the quota
	case isDenied || fromReserve:
		allowed := c.add(charge, &denial{at: d.At, until: earliestWindowEnd(&charge, &d), quota: d.Quota, sent: sent, received: time.Now()})
		if mayPass {
			allowed.of(command).record(command, d.Quota.Admitted)
		}
	case cached != nil: // the store is admitting requests again, so a new window has started
		c.mu.Lock()
		delete(c.entries, charge)
		delete(c.entries, withoutCaller(charge))
		c.mu.Unlock()
	}

	return d, nil
}

// add caches a denial and returns its allowances. To bound memory use, it clears the cache when the minute changes.
func (c *DenyCache) add(charge ratelimit.Charge, d *denial) allowances {
	d.quota.Taken = ratelimit.Counts{}
	d.quota.Reserved = ratelimit.Counts{}

	// A project-wide denial applies to every caller, so strip the caller and its counts.
	projectWide := !isOverCallerLimit(&charge, &d.quota)
	if projectWide {
		charge = withoutCaller(charge)
		d.quota = withoutCallerCounts(&charge, &d.quota)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if !d.quota.Reset.Equal(c.reset) {
		c.reset = d.quota.Reset
		clear(c.entries)
	}

	switch old := c.entries[charge]; {
	case old == nil && !charge.IsPlain() && len(c.entries) >= maxDenials: // the cache is full
		return newAllowances()
	case old == nil:
		d.allowances = newAllowances()
	case d.quota.Admitted: // keep the old entry, which may be a refusal; this request only used the reserve
		return old.allowances
	default:
		d.allowances = old.allowances
	}

	c.entries[charge] = d
	return d.allowances
}
