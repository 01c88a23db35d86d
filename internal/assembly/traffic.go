package assembly

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
)

// watchTraffic starts looking for failing routes and refused customers.
func (g *Gateway) watchTraffic() {
	g.traffic = g.records.WatchTraffic()
	g.onClose(func() error {
		ctx, cancel := context.WithTimeout(context.Background(), leastCloseTime)
		defer cancel()
		g.traffic.Close(ctx)
		return nil
	})

	g.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_projects_shut_out",
			Help: "Customers' projects whose requests are refused, whatever the cause. 0 unless most customers are refused.",
		}, func() float64 { return float64(g.traffic.ShutOut()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "gateway_routes_failing",
			Help: "Routes whose requests fail for most of their customers.",
		}, func() float64 { return float64(g.traffic.FailingRoutes()) }),
	)
}
