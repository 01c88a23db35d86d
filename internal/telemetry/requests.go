package telemetry

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	// None is the label value used when a request has no operation or no error code.
	None = "none"
	// Forward is the operation label for requests forwarded to an upstream.
	Forward = "forward"
)

// RequestLabels are the labels of a finished request.
type RequestLabels struct {
	Operation string // a lockcore.Op, Forward or None
	Status    int
	Code      string // error code from the response body, or None
}

// Requests counts requests and measures their duration.
type Requests struct {
	prometheus.Collector // collects all the metrics below

	total    *prometheus.CounterVec
	duration *prometheus.HistogramVec
	routes   *Routes // may be nil

	mu     sync.RWMutex
	series map[RequestLabels]requestSeries // cache that avoids slower label lookups in the vectors
}

type requestSeries struct {
	total    prometheus.Counter
	duration prometheus.Observer
}

// NewRequests returns a Requests with the expected series initialized to zero, so that the first request in each shows
// up as an increase.
func NewRequests(expected ...RequestLabels) *Requests {
	registry := prometheus.NewRegistry()
	metrics := promauto.With(registry)
	r := &Requests{
		Collector: registry,
		total: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "gateway_requests_total",
			Help: "Requests on the public listener, by operation, status and error code.",
		}, []string{"operation", "status", "code"}),
		duration: metrics.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "gateway_request_duration_seconds",
			Help:    "Time from request headers to response headers, excluding time spent waiting for a lock.",
			Buckets: forwardBuckets,
		}, []string{"operation"}),
		series: map[RequestLabels]requestSeries{},
	}

	for _, labels := range expected {
		r.find(labels)
	}
	return r
}

// AttachRoutes attaches the per-route metrics. Call it before the first request.
func (r *Requests) AttachRoutes(routes *Routes) { r.routes = routes }

// Routes returns the attached per-route metrics, or nil.
func (r *Requests) Routes() *Routes { return r.routes }

// Count counts a request and records how long it took.
func (r *Requests) Count(labels RequestLabels, took time.Duration) {
	s := r.find(labels)
	s.total.Inc()
	s.duration.Observe(took.Seconds())
}

// CountMalformed counts a request that could not be parsed.
func (r *Requests) CountMalformed(labels RequestLabels) { r.find(labels).total.Inc() }

func (r *Requests) find(labels RequestLabels) requestSeries {
	r.mu.RLock()
	s, known := r.series[labels]
	r.mu.RUnlock()
	if known {
		return s
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	s = requestSeries{
		total:    r.total.WithLabelValues(labels.Operation, strconv.Itoa(labels.Status), labels.Code),
		duration: r.duration.WithLabelValues(labels.Operation),
	}
	r.series[labels] = s
	return s
}
