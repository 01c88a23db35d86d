package middleware

import (
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

const (
	maxUsedUp    = 10_000      // number of quotas at which usedUpQuotas starts again
	usedUpMemory = time.Minute // how long it trusts what it has seen; a store can lose its counts
)

// usedUpQuotas remembers the store's quotas that this gateway has just seen used up. A request that is refused before
// the store is asked gets a Retry-After that covers them too. It never decides whether a request is admitted, so
// forgetting costs a client one early retry at most. The zero value is ready for use.
type usedUpQuotas struct {
	mu   sync.Mutex
	seen map[quotaKey]seenQuota
}

// quotaKey includes the allowed number, so that a changed limit applies at once.
type quotaKey struct {
	project, caller uuid.UUID
	name            string // name of the limit
	place           string // its route or group, if it has one
	allowed         int64
}

type seenQuota struct {
	used int64
	window
	at time.Time
}

func (k *quotaCheck) keyOf(charge *ratelimit.Charge, kind *limit, allowed int64) quotaKey {
	key := quotaKey{project: charge.Project, name: kind.name, place: k.placeOf(kind), allowed: allowed}
	if kind.isPerCaller {
		key.caller = charge.Caller
	}
	return key
}

// knownUsedUp returns those of the request's quotas in the store that are still used up, as far as this gateway knows.
func (k *quotaCheck) knownUsedUp(charge *ratelimit.Charge) (found []quota) {
	consider := func(kind *limit, allowed int64) {
		if allowed == ratelimit.Unlimited {
			return
		}
		if used, rest := k.admission.usedUp.find(k.keyOf(charge, kind, allowed)); rest.wait > 0 {
			found = append(found, quota{limit: kind, used: used, allowed: allowed, need: 1, window: rest})
		}
	}

	consider(projectMinute[ratelimit.Requests], charge.Limit)
	consider(callerMinute, charge.CallerLimit)
	consider(callerDay, charge.CallerDayLimit)
	consider(routeMinute, k.record.routeLimit.perMinute)
	for i := range k.record.windows {
		kind := &k.record.windows[i]
		consider(kind, kind.listed.Max)
	}
	return found
}

func (u *usedUpQuotas) add(key quotaKey, q *quota) {
	if q.isPerCaller && q.length == 1 { // every Retry-After covers these, and they would crowd out the long windows
		return
	}

	u.mu.Lock()
	defer u.mu.Unlock()
	if u.seen == nil || len(u.seen) >= maxUsedUp {
		u.seen = map[quotaKey]seenQuota{}
	}
	u.seen[key] = seenQuota{q.used, q.window, time.Now()}
}

// find returns a quota's count, and its window with the time that is left to wait. That isn't positive if the window has
// ended, or isn't known to be used up.
func (u *usedUpQuotas) find(key quotaKey) (used int64, rest window) {
	u.mu.Lock()
	q, isKnown := u.seen[key]
	u.mu.Unlock()

	age := time.Since(q.at)
	if !isKnown || age >= usedUpMemory {
		return 0, window{}
	}
	q.wait -= int64(age / time.Second)
	return q.used, q.window
}
