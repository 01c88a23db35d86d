package report

import (
	"math"
	"strings"
)

// durations adds up one time of some requests, and knows the request for which it was longest.
type durations struct {
	histogram histogram
	micros    int64 // their sum in whole numbers, so that it doesn't depend on the order
	longest   MS
	longestID string
}

func (d *durations) add(ms MS, requestID string) {
	d.histogram.observe(ms)
	d.micros += int64(math.Round(float64(ms) * 1000))
	d.updateLongest(ms, requestID)
}

// updateLongest keeps the longest duration. The id decides a tie, so that the order of events doesn't.
func (d *durations) updateLongest(ms MS, requestID string) {
	if ms > d.longest || (ms == d.longest && requestID > d.longestID) {
		d.longest = ms
		d.longestID = strings.Clone(requestID) // otherwise it would keep the whole event
	}
}

func (d *durations) merge(from *durations) {
	d.histogram.merge(from.histogram.counts)
	d.micros += from.micros
	d.updateLongest(from.longest, from.longestID)
}

func (d *durations) count() int64 { return d.histogram.sum() }
func (d *durations) sum() MS      { return MS(d.micros) / 1000 }

// percentile returns Unknown without durations. The longest one is known exactly, so a rare endpoint shows the same time
// as its event.
func (d *durations) percentile(percent int64) MS {
	n := d.count()
	if n > 0 && nearestRank(percent, n) == n {
		return d.longest
	}
	return min(d.histogram.percentile(percent, n), d.longest)
}
