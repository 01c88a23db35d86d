// Package metric builds Prometheus samples for collectors that read their values once per scrape.
package metric

import "github.com/prometheus/client_golang/prometheus"

// Gauge returns a sample of a value that can go up and down.
func Gauge[N number](name, help string, value N) prometheus.Metric {
	return prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), prometheus.GaugeValue, float64(value))
}

// Counter returns a sample of a value that only goes up.
func Counter[N number](name, help string, value N) prometheus.Metric {
	return prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), prometheus.CounterValue, float64(value))
}

type number interface {
	int | int64 | uint32 | uint64 | float64
}
