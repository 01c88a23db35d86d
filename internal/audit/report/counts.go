package report

import (
	"math"
	"slices"
)

// counts is a sparse set of counters, sorted by key. Most rows have few distinct minutes and durations, so this is much
// smaller than an array or a map.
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

// histogram counts durations in buckets that grow by 3% each, as in DDSketch. A bucket's midpoint is therefore within
// 1.5% of every duration in it.
type histogram struct{ counts }

const (
	bucketGrowth = 1.03
	shortest     = 0.001 // resolution of event durations, in milliseconds
)

var bucketsPerE = 1 / math.Log(bucketGrowth)

func (h *histogram) observe(ms MS) {
	h.add(int32(math.Floor(math.Log(max(float64(ms), shortest))*bucketsPerE)), 1)
}

// percentile returns the nearest-rank percentile of n durations. If the histogram holds fewer than n, the missing
// durations count as 0.
func (h *histogram) percentile(percent, n int64) MS {
	if n == 0 {
		return Unknown
	}

	longer := n - nearestRank(percent, n) // number of durations ranked above the percentile
	for _, bucket := range slices.Backward(h.counts) {
		if longer -= int64(bucket.n); longer < 0 {
			return MS(math.Pow(bucketGrowth, float64(bucket.key)+0.5)).rounded()
		}
	}
	return 0
}

// nearestRank returns the 1-based rank of a percentile among n sorted values.
func nearestRank(percent, n int64) int64 { return (percent*n + 99) / 100 }
