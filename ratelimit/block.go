package ratelimit

// blockShare limits a block to one thousandth of what is left of a quota. A block is a number of forwarded requests
// that the store counts ahead for a busy gateway; see Charge.Ahead. So a block that is never used or returned costs the
// project at most 0.1 % of its quota, and limits of up to 1,000 requests have no blocks.
const blockShare = 1000

// LargestBlock returns how many requests can be counted ahead in a window that has already counted count requests.
func LargestBlock(limit, count int64) int64 { return max(0, (limit-count)/blockShare) }

// withoutUnused takes back the requests that a gateway has had counted ahead, but didn't admit. It stops at 0, because
// the store may have lost the window's count since. With a negative count, requests would pass uncounted.
func (w Window) withoutUnused(c Charge) Window {
	if c.Unused > 0 && c.CountedIn.Equal(w.Start) {
		w.Count = max(0, w.Count-c.Unused)
	}
	return w
}
