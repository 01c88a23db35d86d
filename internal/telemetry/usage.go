package telemetry

import (
	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/telemetry/metric"
)

// maxUsageShares limits the number of gateway_project_usage_ratio series. The highest ratios are exported first. With a
// low limit, projects that have exhausted their quota would crowd out those that have just reached 80%.
const maxUsageShares = 1000

type usageMetrics struct {
	meter       *usage.Meter
	projectName func(uuid.UUID) string
	ratio       *prometheus.Desc
}

// NewUsage returns collectors for usage writes and for projects nearing a daily or monthly quota. The name function
// returns a project's name, or "" if it has none.
func NewUsage(m *usage.Meter, name func(uuid.UUID) string) []prometheus.Collector {
	const help = "Fraction of a project's daily or monthly quota used across all gateways, by project name or id. " +
		"If it has both request and credit quotas, the higher fraction is reported. Exported only at 0.8 or above."
	return []prometheus.Collector{
		usageMetrics{m, name, prometheus.NewDesc("gateway_project_usage_ratio", help, []string{"project", "period"}, nil)},
		prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
			to <- metric.Gauge("gateway_usage_writable", "0 while usage can't be written, otherwise 1.", boolToFloat(m.Err() == nil))
			to <- metric.Counter("gateway_usage_dropped_total", "Requests missing from usage because the write buffer was full.", m.Dropped())
		}),
	}
}

// Describe implements prometheus.Collector.
func (u usageMetrics) Describe(to chan<- *prometheus.Desc) { to <- u.ratio }

// Collect implements prometheus.Collector.
func (u usageMetrics) Collect(to chan<- prometheus.Metric) {
	type series struct {
		project uuid.UUID
		period  usage.Unit
	}
	sent := map[series]bool{}
	owners := map[string]uuid.UUID{}

	for _, use := range u.meter.NearLimits() {
		period := usage.Month
		if use.Limit == usage.PerDay || use.Limit == usage.CreditsPerDay {
			period = usage.Day
		}

		// A project can have both a request quota and a credit quota for a period, but they share one series. Keep the
		// first, which has the higher ratio.
		if sent[series{use.Project, period}] || len(sent) == maxUsageShares {
			continue
		}
		sent[series{use.Project, period}] = true

		label := projectLabel(use.Project, u.projectName(use.Project), func(label string) bool {
			owner, taken := owners[label]
			return taken && owner != use.Project
		})
		owners[label] = use.Project
		to <- prometheus.MustNewConstMetric(u.ratio, prometheus.GaugeValue, use.Ratio(), label, string(period))
	}
}
