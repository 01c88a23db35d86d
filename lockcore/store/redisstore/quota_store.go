package redisstore

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"sync/atomic"

	"github.com/project-locks/gateway/lockcore/store"
)

var errOnlyCounts = fmt.Errorf("%w (%w): the rate limit store keeps no locks", store.ErrNotApplied, store.ErrIsolated)

// RateLimitsAt returns the opener of a store that only counts requests, and refuses all lock commands. It's exported only
// for package stores.
//
// Counts may be lost, so the server may evict keys and needs no persistence, and MinReplicas and Recovery don't apply. The
// keys are those of [At], and none of them belongs to recovery, so the server may be the lock store's.
func RateLimitsAt(c Config) store.Opener {
	c.Mode = cmp.Or(c.Mode, Single)
	c.MinReplicas = 0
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

// rateLimitStore hides what a Store offers for locks and records.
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

// The mode of a rate limit store follows from its URL, so these texts replace those that name GATEWAY_REDIS_MODE.
var (
	errOneNodeInURL  = errors.New("this Redis is one node of a cluster: add ?addr=HOST:PORT to the URL, with another node or the same address again")
	errSentinelInURL = errors.New("this server is a sentinel: add ?master_name=NAME to the URL")

	adviceForURL = [][2]string{
		{"cluster support disabled", "this Redis isn't a cluster: remove addr from the URL"},
		{"unknown command 'cluster'", "this Redis isn't a cluster: remove addr from the URL, or add master_name"},
		{"unknown command 'sentinel'", "this server isn't a sentinel: correct the URL, or remove its master_name"},
	}
)
