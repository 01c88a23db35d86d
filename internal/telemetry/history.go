package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/telemetry/metric"
)

// NewHistory returns a collector for audit history writes.
func NewHistory(a *auditlog.Archive) prometheus.Collector {
	return prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
		to <- metric.Gauge("gateway_audit_history_writable", "0 while the audit history can't be written, otherwise 1.", boolToFloat(a.Err() == nil))
		to <- metric.Gauge("gateway_audit_history_waiting_events", "Events waiting to be written to the audit history.", a.Waiting())
		to <- metric.Counter("gateway_audit_history_dropped_total", "Events missing from the audit history because the write buffer was full.", a.Dropped())
	})
}

// historyReach is the collector returned by NewHistoryReach. It has its own Describe method so that registering it
// doesn't read the audit history. prometheus.CollectorFunc would, because its Describe calls Collect.
type historyReach struct {
	meter *auditlog.ReachMeter
	desc  *prometheus.Desc
}

// NewHistoryReach returns a collector that reports how far back the audit history goes.
func NewHistoryReach(a *auditlog.Archive) prometheus.Collector {
	const help = "Age of the oldest event of each class in the audit history, measured every 5 minutes."
	return historyReach{auditlog.NewReachMeter(a), prometheus.NewDesc("gateway_audit_history_reach_seconds", help, []string{"class"}, nil)}
}

// Describe implements prometheus.Collector.
func (r historyReach) Describe(to chan<- *prometheus.Desc) { to <- r.desc }

// Collect implements prometheus.Collector.
func (r historyReach) Collect(to chan<- prometheus.Metric) {
	for class, age := range r.meter.Read() {
		to <- prometheus.MustNewConstMetric(r.desc, prometheus.GaugeValue, age.Seconds(), string(class))
	}
}
