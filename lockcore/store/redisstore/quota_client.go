package redisstore

import (
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/ratelimit"
)

// usesCountClient reports whether a call that only counts stays out of the pipelines for locks. It must not wait for the
// replicas that confirm those. And no block saves the calls for totals and lists of limits, so with a distant server,
// locks would queue behind them.
func (s *Store) usesCountClient(charge *ratelimit.Charge) bool {
	return s.config.MinReplicas > 0 || charge.Totals != nil || charge.Limits.Len() > 0
}

// openCountClient returns the client for the calls that usesCountClient selects.
//
// After each new connection of the main client, recovery checks the primary before the next lock command, which takes
// three round trips. A surge of forwarded requests must not cause that, so they get connections of their own. Those
// carry no lock command, so recovery needn't know of them.
//
// A cluster has only one client, because probes wouldn't tell a second one about a failover.
func (s *Store) openCountClient(c redisconn.Config) (redis.UniversalClient, error) {
	if s.recovery == nil || s.cluster != nil {
		return s.client, nil
	}

	c.Logger = nil // the main client has warned about the URL
	return redisconn.Open(c)
}

func addPoolStats(sum, more *redis.PoolStats) {
	sum.TotalConns += more.TotalConns
	sum.IdleConns += more.IdleConns
	sum.StaleConns += more.StaleConns
	sum.Unusable += more.Unusable
	sum.PendingRequests += more.PendingRequests
	sum.Hits += more.Hits
	sum.Misses += more.Misses
	sum.Timeouts += more.Timeouts
	sum.WaitCount += more.WaitCount
	sum.WaitDurationNs += more.WaitDurationNs
}
