package assembly

import "github.com/prometheus/client_golang/prometheus"

// registerTrafficMetrics adds the gauges for failing routes and refused customers.
func (g *Gateway) registerTrafficMetrics() {
	g.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_projects_shut_out",
			Help: "Customers' projects whose requests are refused, whatever the cause. 0 unless most customers are refused.",
		}, func() float64 { return float64(g.records.Traffic.ShutOut()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_routes_failing",
			Help: "Routes whose requests fail for most of their customers. The problem of all routes together counts as one.",
		}, func() float64 { return float64(g.records.Traffic.FailingRoutes()) }),
	)
}
