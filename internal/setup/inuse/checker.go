package inuse

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/wait"
)

const (
	retryDelay    = 500 * time.Millisecond
	renewInterval = time.Minute // how often to make sure that the store still has the names, since Redis can lose data

	// warnAfter is the number of consecutive failures that causes a warning. A brief outage doesn't need one, because
	// the store's circuit breaker reports it.
	warnAfter = 60
)

// Checker records the parts that a serving gateway uses, and finds those that it lacks. A nil Checker finds none.
type Checker struct {
	record  Record
	parts   Parts
	timeout time.Duration
	log     *slog.Logger

	missing atomic.Pointer[[]Part] // nil until the store has answered
	stop    context.CancelFunc
	running sync.WaitGroup
}

// Start makes the first attempt before it returns, which takes at most timeout. It continues in the background.
func Start(record Record, parts Parts, timeout time.Duration, log *slog.Logger) *Checker {
	ctx, stop := context.WithCancel(context.Background())
	c := &Checker{record: record, parts: parts, timeout: timeout, log: log, stop: stop}
	if len(parts.Used)+len(parts.Unset) > 0 {
		err := c.sync(ctx)
		c.running.Go(func() { c.repeat(ctx, err) })
	}
	return c
}

// repeat calls sync for as long as there is anything to check or record. err is the result of the first attempt.
func (c *Checker) repeat(ctx context.Context, err error) {
	for failures := 0; err != nil || len(c.parts.Used) > 0; err = c.sync(ctx) {
		delay := retryDelay
		failures++
		if err == nil {
			delay = renewInterval
			failures = 0
		}

		if failures == warnAfter {
			c.log.Warn("can't read or record in the store whether an audit history or a registry is in use; will retry", "error", err)
		}
		if !wait.Sleep(ctx, delay) {
			return
		}
	}
}

// sync checks the record unless that's been done, and adds the names that it lacks.
func (c *Checker) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()

	recorded, err := c.record.InUse(ctx)
	if err != nil {
		return err
	}

	if missing := c.parts.Missing(recorded); c.missing.CompareAndSwap(nil, &missing) {
		for _, part := range missing {
			c.log.Error("a setting is missing, so this gateway refuses all requests except renewals and releases", "details", part.Explain())
		}
	}

	for _, part := range c.parts.Used {
		if slices.Contains(recorded, part.Name) {
			continue
		}
		if err := c.record.AddInUse(ctx, part.Name); err != nil {
			return err
		}
	}
	return nil
}

// CatchUp checks the record now if the store hasn't answered before. It keeps a gateway from becoming ready between
// the store's return and the next retry.
func (c *Checker) CatchUp(ctx context.Context) {
	if c != nil && len(c.parts.Unset) > 0 && c.missing.Load() == nil {
		_ = c.sync(ctx) // the background retries report a lasting failure
	}
}

// Missing returns the parts that this gateway lacks. It doesn't contact the store.
func (c *Checker) Missing() []Part {
	if c == nil {
		return nil
	}
	if missing := c.missing.Load(); missing != nil {
		return *missing
	}
	return nil
}

// Close stops the background work.
func (c *Checker) Close() error {
	c.stop()
	c.running.Wait()
	return nil
}
