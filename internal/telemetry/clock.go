package telemetry

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	// clockPeriod is how long an estimate stays before a less precise one may replace it.
	clockPeriod = 10 * time.Second

	// maxRoundTrip limits the error of an estimate, so that one slow call can't raise the alert about the clocks.
	maxRoundTrip = 500 * time.Millisecond
)

// clock estimates the offset of the store's clock as NTP does. An estimate can be wrong by half the round trip, so
// the fastest call of each period is used.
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

// observe updates the estimate; at is the store's time of a decision. If two calls
// race, either may win: both are recent.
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
