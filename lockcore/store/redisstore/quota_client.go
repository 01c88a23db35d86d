package redisstore

import (
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/ratelimit"
)

// usesCountClient reports whether a call that only counts a request should be kept out of the lock pipelines. That is
// necessary in two cases:
//
//   - Replicas have to confirm lock operations. The call must not be delayed by that wait.
//   - The charge has totals or a list of limits. Such requests can't be counted in advance, so each one needs its own
//     call. If Redis is distant, lock commands would queue behind those calls.
func (p *primary) usesCountClient(charge *ratelimit.Charge) bool {
	s := p.store
	return charge.Totals != nil || charge.Limits.Len() > 0 || s.replicasNeeded(s.replicationAt(p.addr)) > 0
}

// openCountClient returns the client for the calls that usesCountClient selects.
//
// Whenever the main client opens a connection, the next lock command has to wait three round trips for a data loss
// check. A surge of forwarded requests opens new connections, so those requests get a separate client. Its connections
// carry no lock commands and therefore need no check.
//
// In a cluster, the main client is used for everything. Health probes go through only that client, so they wouldn't
// alert a second one to a failover.
func (s *redisStore) openCountClient(c redisconn.Config) (redis.UniversalClient, error) {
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
