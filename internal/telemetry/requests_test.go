package telemetry

import (
	"testing"
	"time"
)

func TestRequests_CountsByLabels(t *testing.T) {
	r := NewRequests(RequestLabels{"acquire", 503, "lock_service_unavailable"})
	r.Count(RequestLabels{"acquire", 201, None}, 3*time.Millisecond)
	r.Count(RequestLabels{"acquire", 201, None}, 4*time.Millisecond)
	r.CountMalformed(RequestLabels{None, 400, "invalid_request"})
	wantMetrics(t, r, `
		# HELP gateway_requests_total Requests on the public listener, by operation, status and error code.
		# TYPE gateway_requests_total counter
		gateway_requests_total{code="none",operation="acquire",status="201"} 2
		gateway_requests_total{code="lock_service_unavailable",operation="acquire",status="503"} 0
		gateway_requests_total{code="invalid_request",operation="none",status="400"} 1
	`, "gateway_requests_total")
	for operation, want := range map[string]uint64{"acquire": 2, None: 0} {
		if got := sampleCount(t, r.duration.WithLabelValues(operation)); got != want {
			t.Errorf("got %d duration samples for %s, want %d", got, operation, want)
		}
	}
}

func TestRequests_DoesNotAllocate(t *testing.T) {
	r := NewRequests()
	if n := testing.AllocsPerRun(1000, func() { r.Count(RequestLabels{"acquire", 200, None}, time.Millisecond) }); n != 0 {
		t.Errorf("Count: got %v allocations, want 0", n)
	}
}

func BenchmarkRequests(b *testing.B) {
	r := NewRequests()
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			r.Count(RequestLabels{"acquire", 201, None}, time.Millisecond)
		}
	})
}
