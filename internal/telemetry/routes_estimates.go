package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/project-locks/gateway/internal/policy/costrule"
)

func newEstimatesMetric(metrics promauto.Factory) *prometheus.CounterVec {
	return metrics.NewCounterVec(prometheus.CounterOpts{
		Name: "gateway_route_estimated_costs_total",
		Help: "Requests billed at an estimated cost instead of one reported by the API, by route and reason: " +
			"no_number, invalid_number, lowered_number, in_trailer, broken_off, timeout, too_many_abandoned, revocation or shutdown.",
	}, []string{"route", "reason"})
}

// CountEstimate counts a request that was billed at an estimated cost. It does nothing if r is nil.
func (r *Routes) CountEstimate(route string, reason costrule.Reason) {
	if r == nil {
		return
	}
	if r.OnEstimate != nil {
		r.OnEstimate(route, reason)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.followPolicy()
	r.estimates.WithLabelValues(r.routes.labelOf(route), string(reason)).Inc()
}
