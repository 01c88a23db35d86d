package redisstore

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/telemetry/metric"
)

// Metrics returns a collector for the Redis connection and recovery metrics.
func (s *redisStore) Metrics() prometheus.Collector {
	return prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
		pool := s.poolStats()
		to <- metric.Gauge("gateway_redis_connections", "Open connections.", pool.TotalConns)
		to <- metric.Gauge("gateway_redis_connections_idle", "Idle connections.", pool.IdleConns)
		to <- metric.Gauge("gateway_redis_pending", "Batches waiting for a connection.", pool.PendingRequests)
		to <- metric.Counter("gateway_redis_pool_hits_total", "Batches that found an idle connection.", pool.Hits)
		to <- metric.Counter("gateway_redis_pool_misses_total", "Batches that found no idle connection.", pool.Misses)
		to <- metric.Counter("gateway_redis_pool_waits_total", "Batches that had to wait for a connection.", pool.WaitCount)
		to <- metric.Counter("gateway_redis_pool_wait_seconds_total", "Total time spent waiting for connections.",
			time.Duration(pool.WaitDurationNs).Seconds())
		to <- metric.Counter("gateway_redis_pool_timeouts_total", "Batches that timed out waiting for a connection.", pool.Timeouts)
		to <- metric.Counter("gateway_redis_connections_stale_total",
			"Connections closed because they were idle or open for too long.", pool.StaleConns)
		to <- metric.Counter("gateway_redis_connections_unusable_total", "Broken connections detected.", pool.Unusable)

		r := s.Recoveries()
		to <- metric.Counter("gateway_redis_recoveries_total", "Number of times this gateway detected possible data loss in Redis.", r.Count)
		to <- metric.Counter("gateway_redis_recovery_restored_total", "Leases restored by this gateway.", r.Restored)
		to <- metric.Counter("gateway_redis_recovery_conflicts_total",
			"Leases whose lock was granted again before they were restored. The lock may have had two owners.", r.Conflicts)
		to <- metric.Gauge("gateway_redis_recovery_remembered", "Leases and releases that this gateway tracks for recovery.", r.Remembered)
		to <- metric.Counter("gateway_redis_recovery_forgotten_total",
			"Unexpired leases that this gateway stopped tracking because there were too many.", r.Forgotten)
	})
}
