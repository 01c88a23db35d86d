package pgstore

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/telemetry/metric"
)

// Batches returns batch statistics summed over all lanes.
func (s *pgStore) Batches() (all batcher.Stats) {
	for _, lane := range []*batcher.Batcher{s.fast, s.slow, s.contended} {
		stats := lane.Stats()
		all.Batches += stats.Batches
		all.Calls += stats.Calls
		all.Waiting += stats.Waiting
	}
	return all
}

// Metrics returns the PostgreSQL-specific metrics.
func (s *pgStore) Metrics() prometheus.Collector {
	return prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
		decisions := s.decisionPool.Stat()
		maintenance := s.maintenancePool.Stat()

		synchronous := 0
		if s.isSynchronous() {
			synchronous = 1
		}
		if s.standbys.Load() != nil { // unknown until the server has responded
			to <- metric.Gauge("gateway_postgres_synchronous", "1 if commits wait for a synchronous standby, otherwise 0.", synchronous)
		}

		to <- metric.Counter("gateway_postgres_blocked_total",
			"Number of times a request was deferred because another session held a lock on its project's row.", s.deferrals.Load())
		to <- metric.Counter("gateway_postgres_timeline_setbacks_total",
			"Number of times a former primary became active again on an older timeline. Leases are lost when this happens.", s.timelineRegressions.Load())
		to <- metric.Gauge("gateway_postgres_connections", "Open connections.", int(decisions.TotalConns()+maintenance.TotalConns()))
		to <- metric.Counter("gateway_postgres_connects_total", "Connection attempts.", decisions.NewConnsCount()+maintenance.NewConnsCount())
	})
}
