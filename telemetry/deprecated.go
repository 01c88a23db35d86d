// Package telemetry provides the building blocks of the gateway's metrics and traces.
//
// Deprecated: Pass your registry and your tracer provider to gateway.New.
package telemetry

import (
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/lockcore/store"
)

// Operation labels for requests other than lock requests.
const (
	Forward = telemetry.Forward
	None    = telemetry.None
)

type (
	// Answer holds a request's metric labels.
	Answer = telemetry.RequestLabels
	// Requests counts requests.
	Requests = telemetry.Requests
	// Refusals counts requests over the quota.
	Refusals = telemetry.Refusals
	// Store collects store metrics.
	Store = telemetry.Store
	// Tracing records spans. A nil *Tracing records nothing.
	Tracing = telemetry.Tracing
)

// NewRegistry returns a registry that includes the process metrics.
func NewRegistry() *prometheus.Registry { return telemetry.NewRegistry() }

// Handler serves the metrics of a registry.
func Handler(r *prometheus.Registry) http.Handler { return telemetry.Handler(slog.Default(), r) }

// NewRequests returns request counters, with the expected label sets initialized to 0.
func NewRequests(expected ...Answer) *Requests { return telemetry.NewRequests(expected...) }

// NewRefusals returns counters of requests over the quota.
func NewRefusals(now func() time.Time) *Refusals { return telemetry.NewRefusals(now) }

// NewStore instruments the store behind a circuit breaker.
func NewStore(b *store.CircuitBreaker, t *Tracing) *Store { return telemetry.NewStore(b, t) }

// NewBatches returns a collector for a store's batch statistics.
func NewBatches(read func() store.BatchStats) prometheus.Collector { return telemetry.NewBatches(read) }

// NewPolicy returns a collector for a policy file's status.
func NewPolicy(read func() policy.Status) prometheus.Collector { return telemetry.NewPolicy(read) }

// NewKeySet returns a collector for a key set's status.
func NewKeySet(read func() auth.KeyURLStatus) prometheus.Collector { return telemetry.NewKeySet(read) }

// NewForwarding returns a collector for the number of requests forwarded without being counted.
func NewForwarding(read func() int64) prometheus.Collector { return telemetry.NewForwarding(read) }

// NewAudit returns a collector for the number of lost audit log lines.
func NewAudit(lost func() uint64) prometheus.Collector {
	return telemetry.NewAudit(func() error { return nil }, lost)
}

// NewBuild returns a collector that reports the program's version.
func NewBuild(version, revision, goVersion string) prometheus.Collector {
	return telemetry.NewBuild(version, revision, goVersion)
}

// EndRequest ends the span of a request.
func EndRequest(span trace.Span, requestID string, a Answer) {
	telemetry.EndRequest(span, requestID, a, time.Now())
}
