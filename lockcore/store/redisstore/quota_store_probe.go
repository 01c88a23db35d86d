package redisstore

import (
	"context"
	"math"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// probeRepeats is how many more times a probe increments its counter if the result is 1, which suggests that Redis
// evicted the counter. Even a healthy Redis may need one repeat, because a new minute can start or the key can be
// evicted by chance.
const probeRepeats = 4

const whyCountsAreEvicted = "Redis has reached maxmemory, and its maxmemory-policy leaves nothing else to evict"

var _ health.Reporter = (*rateLimitStore)(nil)

// probe checks that a primary can count requests. Unlike the lock probe, it doesn't acquire a lease, which a full cache
// would refuse.
//
// It also detects a server that evicts every counter immediately, as volatile-lru does when memory is full of keys that
// never expire. This is reported as a health problem rather than an error, because a full cache must not make the
// gateway unready and take locks down with it.
func (r *rateLimitStore) probe(ctx context.Context, p *primary, project uuid.UUID) error {
	hasRisen, err := p.countProbe(ctx, project)
	if err != nil {
		return p.store.explain(err)
	}
	r.hasCounted.Store(true)

	for i := 0; i < probeRepeats && !hasRisen; i++ {
		if hasRisen, err = p.countProbe(ctx, project); err != nil {
			return nil //nolint:nilerr // a distant server may have time for only one count, and that isn't an outage
		}
	}

	wasKnown := p.evictsCounts.Swap(!hasRisen)
	if !hasRisen && !wasKnown {
		p.store.log.Warn(p.evictionProblem().String())
	}
	return nil
}

// countProbe increments the probe counter and reports whether it's now above 1, which shows that Redis kept an earlier increment.
func (p *primary) countProbe(ctx context.Context, project uuid.UUID) (hasRisen bool, err error) {
	charge := ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Limit: math.MaxInt32}
	d, err := p.Decide(ctx, charge, lockcore.Command{Op: lockcore.NoOp})
	return d.Quota.Used > 1, err
}

func (p *primary) evictionProblem() health.Problem {
	if p.addr == "" {
		return health.RateLimitStoreEvicts.New(whyCountsAreEvicted)
	}
	return health.RateLimitStoreEvicts.About(p.addr, "on node "+p.addr+", "+whyCountsAreEvicted)
}

// Problems implements health.Reporter.
func (r *rateLimitStore) Problems() (all []health.Problem) {
	for p := range r.primaries {
		if p.evictsCounts.Load() {
			all = append(all, p.evictionProblem())
		}
	}
	return all
}
