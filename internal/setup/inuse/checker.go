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
	outageDelay   = 10 * time.Second // longest delay while the store is down; some providers charge for failed commands
	renewInterval = time.Minute      // how often to make sure that the store still has the names, since Redis can lose data

	// warnAfter is the number of consecutive failures that causes a warning. A brief outage doesn't need one, because
	// the store's circuit breaker reports it.
	warnAfter = 20
)

// Config holds what a Checker needs.
type Config struct {
	Record  Record
	Parts   Parts
	Timeout time.Duration // time limit for one attempt
	IsDown  func() bool   // reports whether the store is known to be failing, without contacting it
	Logger  *slog.Logger
}

// Checker records the parts that a serving gateway uses, and finds those that it lacks. A nil Checker finds none.
type Checker struct {
	config Config

	missing atomic.Pointer[[]Part] // nil until the store has answered
	stop    context.CancelFunc
	running sync.WaitGroup
}

// Start makes the first attempt before it returns. It continues in the background.
func Start(config Config) *Checker {
	ctx, stop := context.WithCancel(context.Background())
	c := &Checker{config: config, stop: stop}
	if len(config.Parts.Used)+len(config.Parts.Unset) > 0 {
		err := c.sync(ctx)
		c.running.Go(func() { c.repeat(ctx, err) })
	}
	return c
}

// repeat calls sync for as long as there is anything to check or record. err is the result of the first attempt.
func (c *Checker) repeat(ctx context.Context, err error) {
	for {
		for failures := 1; err != nil; failures++ {
			if failures == warnAfter {
				c.config.Logger.Warn("can't read or update the store's record of whether an audit history or a registry is in use; will retry", "error", err)
			}
			if !c.waitToRetry(ctx) {
				return
			}
			err = c.sync(ctx)
		}

		if len(c.config.Parts.Used) == 0 || !wait.Sleep(ctx, renewInterval) {
			return
		}
		err = c.sync(ctx)
	}
}

// waitToRetry waits for retryDelay, and up to outageDelay while the store is down. It returns false if ctx ends first.
func (c *Checker) waitToRetry(ctx context.Context) bool {
	began := time.Now()
	for wait.Sleep(ctx, retryDelay) {
		if !c.config.IsDown() || time.Since(began) >= outageDelay {
			return true
		}
	}
	return false
}

// sync checks the record unless that's been done, and adds the names that it lacks.
func (c *Checker) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()

	recorded, err := c.config.Record.InUse(ctx)
	if err != nil {
		return err
	}

	if missing := c.config.Parts.Missing(recorded); c.missing.CompareAndSwap(nil, &missing) {
		for _, part := range missing {
			c.config.Logger.Error("a setting is missing, so this gateway refuses all requests except renewals and releases", "details", part.Explain())
		}
	}

	for _, part := range c.config.Parts.Used {
		if slices.Contains(recorded, part.Name) {
			continue
		}
		if err := c.config.Record.AddInUse(ctx, part.Name); err != nil {
			return err
		}
	}
	return nil
}

// CatchUp checks the record now if the store hasn't responded yet. It keeps a gateway from becoming ready between
// the store's return and the next retry.
func (c *Checker) CatchUp(ctx context.Context) {
	if c != nil && len(c.config.Parts.Unset) > 0 && c.missing.Load() == nil {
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
