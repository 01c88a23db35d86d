package redisstore

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"sync/atomic"

	"github.com/project-locks/gateway/lockcore/store"
)

var errOnlyCounts = fmt.Errorf("%w (%w): the rate limit store doesn't hold locks", store.ErrNotApplied, store.ErrIsolated)

// RateLimitsAt returns an opener for a store that only counts requests and refuses all lock commands. It's exported
// only for use by the stores package.
//
// Losing counters is acceptable, so Redis may evict keys and needs no persistence. The MinReplicas, NoPersistence and
// Recovery fields are ignored. The store uses the same Redis keys as [At] but never touches the recovery keys, so it can
// share a server with the lock store.
func RateLimitsAt(c Config) store.Opener {
	c.Mode = cmp.Or(c.Mode, Single)
	c.MinReplicas = NoConfirmation
	c.NoPersistence = true
	c.Recovery = NoRecovery

	return func(o store.Options) (store.Store, error) {
		s, err := open(c, o)
		if err != nil {
			return nil, err
		}

		s.rateLimits = &rateLimitStore{Split: s, primaries: s.all()}
		return s.rateLimits, nil
	}
}

// rateLimitStore wraps a redisStore to hide its lock and record methods.
type rateLimitStore struct {
	store.Split
	primaries  iter.Seq[*primary]
	hasCounted atomic.Bool
}

// HasCounted implements ratestore.Store.
func (r *rateLimitStore) HasCounted() bool { return r.hasCounted.Load() }

// KeepsLimits implements store.LimitKeeper.
func (*rateLimitStore) KeepsLimits() bool { return true }

// KeepsTotals implements ratestore.TotalKeeper.
func (*rateLimitStore) KeepsTotals() bool { return true }

// A rate limit store takes its mode from the URL, so these messages replace the ones that mention GATEWAY_REDIS_MODE.
var (
	errOneNodeInURL = errors.New("this Redis is one node of a cluster: add ?addr=HOST:PORT to the URL, " +
		"using another node's address or repeating this one")
	errSentinelInURL = errors.New("this server is a sentinel: add ?master_name=NAME to the URL")

	adviceForURL = [][2]string{
		{"cluster support disabled", "this Redis isn't a cluster: remove addr from the URL"},
		{"unknown command 'cluster'", "this Redis isn't a cluster: remove addr from the URL, or add master_name"},
		{"unknown command 'sentinel'", "this server isn't a sentinel: correct the URL, or remove its master_name"},
	}
)
