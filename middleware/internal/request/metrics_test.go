package request

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/telemetry"
)

// reportForwarded returns a function that reports one forwarded request. routes may be nil.
func reportForwarded(routes *telemetry.Routes) func() {
	requests := telemetry.NewRequests()
	requests.AttachRoutes(routes)

	r := &Record{Event: audit.Event{Operation: telemetry.Forward, Status: 200, Route: "/v2/orders", Upstream: "orders.internal:8080"}, Duration: time.Second}
	r.SetTimes(0, time.Millisecond)
	return func() {
		r.Metrics = requests
		r.Report()
	}
}

func newRouteMetrics() *telemetry.Routes {
	return telemetry.NewRoutes(func() *policy.Policy { return nil }, func() []string { return nil })
}

func TestObserver_CountsByRouteWithoutAllocating(t *testing.T) {
	if n := testing.AllocsPerRun(1000, reportForwarded(newRouteMetrics())); n != 0 {
		t.Errorf("reporting a forwarded request takes %v allocations, want 0", n)
	}
}

// BenchmarkReport shows what per-route metrics add to a forwarded request.
func BenchmarkReport(b *testing.B) {
	for name, routes := range map[string]*telemetry.Routes{"without routes": nil, "with routes": newRouteMetrics()} {
		b.Run(name, func(b *testing.B) {
			report := reportForwarded(routes)
			b.ReportAllocs()
			for b.Loop() {
				report()
			}
		})
	}
}
