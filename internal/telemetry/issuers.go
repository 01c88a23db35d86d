package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/auth"
)

// NewIssuers returns a collector for the key sets of the policy's issuers.
func NewIssuers(read func() map[string]auth.KeyURLStatus) prometheus.Collector {
	labels := []string{"issuer"}
	var (
		keys       = prometheus.NewDesc("gateway_issuer_keys", "Keys in the issuer's current key set.", labels, nil)
		fetches    = prometheus.NewDesc("gateway_issuer_fetches_total", "Fetches of the issuer's key set, including failed ones.", labels, nil)
		failures   = prometheus.NewDesc("gateway_issuer_failures_total", "Failed fetches of the issuer's key set. The last good set stays active, unless the fetch returned a set with no usable keys, which replaces it.", labels, nil)
		successful = prometheus.NewDesc("gateway_issuer_last_fetch_successful",
			"1 if the last fetch of the issuer's key set succeeded, 0 if it failed or none has finished yet.", labels, nil)
		lastSuccess = prometheus.NewDesc("gateway_issuer_last_success_timestamp_seconds",
			"Unix time of the last successful fetch of the issuer's key set, or 0 if there was none.", labels, nil)
		allFailing = prometheus.NewDesc("gateway_issuers_failing", "Issuers in the policy whose last key set fetch failed.", nil, nil)
	)

	collect := prometheus.CollectorFunc(func(to chan<- prometheus.Metric) {
		failing := 0
		for issuer, s := range read() {
			to <- prometheus.MustNewConstMetric(keys, prometheus.GaugeValue, float64(s.Keys), issuer)
			to <- prometheus.MustNewConstMetric(fetches, prometheus.CounterValue, float64(s.Fetches), issuer)
			to <- prometheus.MustNewConstMetric(failures, prometheus.CounterValue, float64(s.Failures), issuer)
			to <- prometheus.MustNewConstMetric(successful, prometheus.GaugeValue, boolToFloat(s.Fetches > 0 && s.LastError == ""), issuer)
			to <- prometheus.MustNewConstMetric(lastSuccess, prometheus.GaugeValue, unixSeconds(s.LastSuccessAt), issuer)
			if s.LastError != "" {
				failing++
			}
		}
		to <- prometheus.MustNewConstMetric(allFailing, prometheus.GaugeValue, float64(failing))
	})
	// List the descriptors explicitly. CollectorFunc derives them from the metrics it collects, so it would miss the
	// per-issuer ones if the policy has no issuers yet.
	return &sharedCollector{Collector: collect, descriptions: []*prometheus.Desc{keys, fetches, failures, successful, lastSuccess, allFailing}}
}
