package middleware

import (
	"math"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// quota is the state of one limit. The zero quota means that there is no limit.
type quota struct {
	*limit
	used, allowed int64
	need          int64 // what the request takes from it: 1, or its cost
	window
}

// window is the period that a quota counts. Its numbers are seconds, as in the headers.
type window struct {
	length int64
	reset  int64 // end of the period, in Unix time
	wait   int64 // time until the reset, rounded up, so that a client that waits that long retries in the next period
}

// windowUntil returns a window that ends on a full second. now has to be on the same clock as end.
func windowUntil(end time.Time, length time.Duration, now time.Time) window {
	reset := end.Unix()
	return window{length: int64(length / time.Second), reset: reset, wait: max(1, reset-now.Unix())}
}

// pause returns the window of a refusal that passes after a short time, and not at the end of a period.
func pause(wait, length time.Duration, now time.Time) window {
	reset := now.Add(wait + time.Second - 1).Unix() // rounded up
	return window{length: ratelimit.CeilSeconds(length), reset: reset, wait: ratelimit.CeilSeconds(wait)}
}

func (q *quota) exists() bool { return q.allowed > 0 }

func (q *quota) remaining() int64 { return max(0, q.allowed-q.used) }

// isUsedUp reports whether a request like this one no longer fits.
func (q *quota) isUsedUp() bool { return q.exists() && q.remaining() < q.need }

// isTooSmall reports whether the request wouldn't fit in the next period either.
func (q *quota) isTooSmall() bool { return q.exists() && q.allowed < q.need }

// requestsLeft returns how many requests like this one still fit.
func (q *quota) requestsLeft() int64 {
	if !q.exists() || q.need == 0 {
		return math.MaxInt64
	}
	return q.remaining() / q.need
}

// tightest returns the quota that has the fewest requests left: first, or one of the others. List the quotas in the
// order in which they reset. A later one wins a tie, since a client that has used up both has to wait for that one.
func tightest(first *quota, others []quota) *quota {
	for i := range others {
		if q := &others[i]; q.exists() && q.requestsLeft() <= first.requestsLeft() {
			first = q
		}
	}
	return first
}

// tightestWindow is tightest for windows, which reset in no fixed order: an hour may end after 90 minutes do.
func tightestWindow(first *quota, windows []quota) *quota {
	for i := range windows {
		q := &windows[i]
		winsTie := q.requestsLeft() == first.requestsLeft() && q.reset > first.reset
		if q.requestsLeft() < first.requestsLeft() || winsTie {
			first = q
		}
	}
	return first
}
