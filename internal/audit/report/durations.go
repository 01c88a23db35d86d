package report

import (
	"math"
	"strings"
)

// durations aggregates one timing across requests and tracks the slowest request.
type durations struct {
	histogram histogram
	micros    int64 // sum in microseconds; an integer, so that it doesn't depend on event order
	longest   MS
	longestID string
}

func (d *durations) add(ms MS, requestID string) {
	d.histogram.observe(ms)
	d.micros += int64(math.Round(float64(ms) * 1000))
	d.updateLongest(ms, requestID)
}

// updateLongest records ms if it's the longest duration so far. Ties are broken by ID so that event order doesn't matter.
func (d *durations) updateLongest(ms MS, requestID string) {
	if ms > d.longest || (ms == d.longest && requestID > d.longestID) {
		d.longest = ms
		d.longestID = strings.Clone(requestID) // avoid retaining the whole event
	}
}

func (d *durations) merge(from *durations) {
	d.histogram.merge(from.histogram.counts)
	d.micros += from.micros
	d.updateLongest(from.longest, from.longestID)
}

func (d *durations) count() int64 { return d.histogram.sum() }
func (d *durations) sum() MS      { return MS(d.micros) / 1000 }

// percentile returns the given percentile, or Unknown if there are no durations. The top rank uses the exact maximum,
// so a rarely used endpoint shows the same duration as its audit event.
func (d *durations) percentile(percent int64) MS {
	n := d.count()
	if n > 0 && nearestRank(percent, n) == n {
		return d.longest
	}
	return min(d.histogram.percentile(percent, n), d.longest)
}
