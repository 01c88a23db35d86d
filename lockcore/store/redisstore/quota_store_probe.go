package redisstore

import (
	"context"
	"math"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// probeRepeats is how often a probe counts again while its count stays at 1. That happens once in a healthy cache, if a
// minute begins, or if the key is evicted by chance.
const probeRepeats = 4

const whyCountsAreEvicted = "Redis is at its maxmemory, and its maxmemory-policy leaves it nothing else to evict"

var _ health.Reporter = (*rateLimitStore)(nil)

// probe counts requests at a primary. Unlike the probe for locks, it takes no lease, which a full cache would refuse.
//
// It also notices a server that evicts each count at once, as one with volatile-lru does when it's full of keys that
// never expire. That is a problem, but not an error: a full cache must not make the gateway unready, and so stop locks.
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

// countProbe counts one request, and reports whether the server still had an earlier one.
func (p *primary) countProbe(ctx context.Context, project uuid.UUID) (hasRisen bool, err error) {
	charge := ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Limit: math.MaxInt32}
	d, err := p.Decide(ctx, charge, lockcore.Command{Op: lockcore.NoOp})
	return d.Quota.Used > 1, err
}

func (p *primary) evictionProblem() health.Problem {
	if p.addr == "" {
		return health.RateLimitStoreEvicts.New(whyCountsAreEvicted)
	}
	return health.RateLimitStoreEvicts.About(p.addr, "at the node "+p.addr+", "+whyCountsAreEvicted)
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
