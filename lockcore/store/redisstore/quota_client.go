package redisstore

import (
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/ratelimit"
)

// usesCountClient reports whether a count-only call should be kept out of the lock pipelines. There are two reasons to
// do so. The call must not wait for replicas to confirm lock operations. And charges with totals or limit lists aren't
// counted in advance, so each needs a call, and locks would queue behind those calls if the server is distant.
func (s *Store) usesCountClient(charge *ratelimit.Charge) bool {
	return s.config.MinReplicas > 0 || charge.Totals != nil || charge.Limits.Len() > 0
}

// openCountClient returns the client for the calls that usesCountClient selects.
//
// Whenever the main client opens a connection, recovery checks the primary before the next lock command, at a cost of
// three round trips. A surge of forwarded requests must not trigger that, so they get their own connections. Those
// carry no lock commands, so recovery can ignore them.
//
// A cluster uses a single client, because probes wouldn't alert a second one to a failover.
func (s *Store) openCountClient(c redisconn.Config) (redis.UniversalClient, error) {
	if s.recovery == nil || s.cluster != nil {
		return s.client, nil
	}

	c.Logger = nil // the main client already logged any warnings about the URL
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
