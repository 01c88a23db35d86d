package boltstore

import (
	"sync"
	"time"
)

// clock returns the time in whole microseconds. It's this machine's clock, except that it
// never goes back and never stands still: if the machine's clock is set back, this one
// goes on from the last moment.
type clock struct {
	now     func() time.Time
	elapsed func() time.Duration // time since the start, on a clock that can't be set
	mu      sync.Mutex
	start   time.Time // this clock's time at the moment when elapsed returned 0
}

// newClock returns a clock that is never behind last.
func newClock(now func() time.Time, elapsed func() time.Duration, last time.Time) *clock {
	return &clock{now: now, elapsed: elapsed, start: last.Add(-elapsed())}
}

func (c *clock) read() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()

	// least is the last reading plus the time that has passed since. Use it while the machine's clock is behind it.
	elapsed := c.elapsed()
	now := c.now().UTC()
	if least := c.start.Add(elapsed); now.Before(least) {
		return least.Truncate(time.Microsecond)
	}
	c.start = now.Add(-elapsed)
	return now.Truncate(time.Microsecond)
}

// stopwatch returns a function that returns the time since this call.
func stopwatch() func() time.Duration {
	start := time.Now()
	return func() time.Duration { return time.Since(start) }
}
