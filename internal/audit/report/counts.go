package report

import (
	"math"
	"slices"
)

// counts has a count for each key that was used, sorted by key. Most rows use few minutes and few durations, so this is
// much smaller than an array or a map.
type counts []count

type count struct {
	key int32
	n   uint32
}

func (c *counts) add(key int32, n int64) {
	i, found := slices.BinarySearchFunc(*c, key, func(c count, key int32) int { return int(c.key) - int(key) })
	if !found {
		*c = slices.Insert(*c, i, count{key: key})
	}
	(*c)[i].n = uint32(min(int64((*c)[i].n)+n, math.MaxUint32)) //nolint:gosec // n is positive, and the sum is capped
}

func (c *counts) merge(from counts) {
	for _, other := range from {
		c.add(other.key, int64(other.n))
	}
}

func (c *counts) sum() (sum int64) {
	for _, each := range *c {
		sum += int64(each.n)
	}
	return sum
}

func (c *counts) highest() (highest int64) {
	for _, each := range *c {
		highest = max(highest, int64(each.n))
	}
	return highest
}

// histogram counts durations in buckets that each are 3 % wider than the last, as DDSketch does. So the middle of a
// bucket is within 1.5 % of all its durations.
type histogram struct{ counts }

const (
	bucketGrowth = 1.03
	shortest     = 0.001 // milliseconds; events have no finer times
)

var bucketsPerE = 1 / math.Log(bucketGrowth)

func (h *histogram) observe(ms MS) {
	h.add(int32(math.Floor(math.Log(max(float64(ms), shortest))*bucketsPerE)), 1)
}

// percentile returns the duration with the nearest rank, among n durations. Those that the histogram lacks count as 0.
func (h *histogram) percentile(percent, n int64) MS {
	if n == 0 {
		return Unknown
	}

	longer := n - nearestRank(percent, n) // number of durations after the wanted one
	for _, bucket := range slices.Backward(h.counts) {
		if longer -= int64(bucket.n); longer < 0 {
			return MS(math.Pow(bucketGrowth, float64(bucket.key)+0.5)).rounded()
		}
	}
	return 0
}

// nearestRank returns the place of a percentile among n sorted values, counted from 1.
func nearestRank(percent, n int64) int64 { return (percent*n + 99) / 100 }
