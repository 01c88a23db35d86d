package telemetry

import (
	"log/slog"
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// durationBuckets are in seconds and range from the latency of an in-memory store to beyond any store timeout.
var durationBuckets = []float64{.0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 30}

// forwardBuckets adds larger buckets to durationBuckets, because a data export or a language model can take minutes to respond.
var forwardBuckets = slices.Concat(durationBuckets, []float64{60, 120, 300, 600})

// NewBuild returns a constant metric labeled with the program's version.
func NewBuild(version, revision, goVersion string) prometheus.Collector {
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name:        "gateway_build_info",
		Help:        "Always 1. The labels are the gateway's version, commit and Go version.",
		ConstLabels: prometheus.Labels{"version": version, "revision": revision, "goversion": goVersion},
	})
	build.Set(1)
	return build
}

// NewRegistry returns a registry containing the process and Go runtime metrics.
func NewRegistry() *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return registry
}

// Handler serves the metrics from the process registry and any additional gatherers. If a metric can't be collected, it
// logs the error and serves the rest.
func Handler(log *slog.Logger, process *prometheus.Registry, more ...prometheus.Gatherer) http.Handler {
	return promhttp.HandlerFor(append(prometheus.Gatherers{process}, more...), promhttp.HandlerOpts{
		ErrorLog:      slog.NewLogLogger(log.Handler(), slog.LevelError),
		ErrorHandling: promhttp.ContinueOnError,
		Registry:      process,
	})
}

// Share registers metrics with another registry. It returns a function that unregisters them.
func Share(metrics prometheus.Collector, with prometheus.Registerer) (remove func(), err error) {
	described := make(chan *prometheus.Desc)
	go func() {
		defer close(described)
		metrics.Describe(described)
	}()

	s := &sharedCollector{Collector: metrics}
	for description := range described {
		s.descriptions = append(s.descriptions, description)
	}
	return func() { with.Unregister(s) }, with.Register(s)
}

// sharedCollector is a collector with fixed descriptors. A registry identifies a collector by its descriptors, so they
// must not change.
type sharedCollector struct {
	prometheus.Collector
	descriptions []*prometheus.Desc
}

// Describe implements prometheus.Collector.
func (s *sharedCollector) Describe(to chan<- *prometheus.Desc) {
	for _, description := range s.descriptions {
		to <- description
	}
}
