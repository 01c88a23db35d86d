package assembly

import "github.com/prometheus/client_golang/prometheus"

// registerTrafficMetrics adds the gauges for failing routes and refused customers.
func (g *Gateway) registerTrafficMetrics() {
	g.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_projects_shut_out",
			Help: "Customer projects whose requests are being refused for any reason. 0 unless most customers are affected.",
		}, func() float64 { return float64(g.records.Traffic.RejectedProjects()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_routes_failing",
			Help: "Routes that are failing for most of their customers. A single problem that covers all routes counts as 1.",
		}, func() float64 { return float64(g.records.Traffic.FailingRoutes()) }),
	)
}
