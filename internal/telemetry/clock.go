package telemetry

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	// clockPeriod is how long an estimate is kept before a less precise one may replace it.
	clockPeriod = 10 * time.Second

	// maxRoundTrip is the slowest store call that is used to estimate the clock offset. A slower call could give an
	// estimate inaccurate enough to trigger the clock skew alert.
	maxRoundTrip = 500 * time.Millisecond
)

// clock estimates the store's clock offset the way NTP does. An estimate can be off by half the round-trip time, so it
// uses the fastest call in each period.
type clock struct {
	offset prometheus.Gauge
	best   atomic.Pointer[roundTrip]
}

type roundTrip struct {
	sent time.Time
	took time.Duration
}

func newClock(metrics promauto.Factory) *clock {
	c := &clock{offset: metrics.NewGauge(prometheus.GaugeOpts{
		Name: "gateway_store_clock_difference_seconds",
		Help: "How far the store's clock is ahead of the gateway's. Negative if it is behind, NaN before the first decision.",
	})}
	c.offset.Set(math.NaN())
	return c
}

// observe updates the estimate from one store call. The last argument is the time that the store reported for its
// decision. If two updates race, it doesn't matter which wins, since both are recent.
func (c *clock) observe(sent time.Time, took time.Duration, at time.Time) {
	if took > maxRoundTrip {
		return
	}

	best := c.best.Load()
	if best != nil && took > best.took && sent.Sub(best.sent) < clockPeriod {
		return
	}
	c.best.Store(&roundTrip{sent, took})
	c.offset.Set(at.Sub(sent.Add(took / 2)).Seconds())
}
