package registry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/telemetry/metric"
)

// Metrics returns a collector that exports the Registry's [Status].
func (r *Registry) Metrics() prometheus.Collector {
	return prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
		s := r.Status()
		to <- metric.Gauge("gateway_registry_up", "1 if the last read of the registry's database succeeded, otherwise 0.", oneIf(s.Up))
		to <- metric.Gauge("gateway_registry_lacks_changes", "1 if this gateway's registry is missing confirmed changes, otherwise 0.", oneIf(s.LacksChanges))
		to <- metric.Gauge("gateway_registry_change", "Sequence number of the last registry change that this gateway has read.", s.Change)
		to <- metric.Gauge("gateway_registry_projects", "Registered projects, excluding removed ones.", s.Projects)
		to <- metric.Gauge("gateway_registry_keys", "Issued and adopted keys in memory, including expired and revoked ones.", s.Keys)
	})
}

func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}
