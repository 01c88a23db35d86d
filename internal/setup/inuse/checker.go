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
	renewInterval = time.Minute      // how often to reread the record, since other gateways add names and Redis can lose them

	// warnAfter is the number of consecutive failures that causes a warning. A brief outage doesn't need one, because
	// the store's circuit breaker reports it.
	warnAfter = 20
)

// Config holds what a Checker needs.
type Config struct {
	Record      Record
	Parts       Parts
	Revocations *Revocations
	Timeout     time.Duration   // time limit for one attempt
	IsDown      func() bool     // reports whether the store is known to be failing, without contacting it
	WasReached  func(Part) bool // reports whether a used part has worked since startup, without contacting it
	Logger      *slog.Logger
}

// Checker records the parts that a serving gateway uses, and finds those that it lacks. It also keeps the
// Revocations in sync with the record. A nil Checker finds no missing parts.
type Checker struct {
	config Config

	syncing   sync.Mutex // keeps an older copy of the record from replacing a newer one
	isServing atomic.Bool
	missing   atomic.Pointer[[]Part]   // nil until the store has answered
	recorded  atomic.Pointer[[]string] // the record after the last attempt that could read it
	stop      context.CancelFunc
	running   sync.WaitGroup
}

// Start makes the first attempt before it returns. It continues in the background.
func Start(config Config) *Checker {
	ctx, stop := context.WithCancel(context.Background())
	c := &Checker{config: config, stop: stop}
	c.recorded.Store(new([]string))
	err := c.sync(ctx)
	c.running.Go(func() { c.repeat(ctx, err) })
	return c
}

// repeat calls sync until ctx ends. err is the result of the first attempt.
func (c *Checker) repeat(ctx context.Context, err error) {
	for {
		for failures := 1; err != nil; failures++ {
			if failures == warnAfter {
				c.config.Logger.Warn("can't read or update the store's record of revoked keys and of the settings in use; will retry", "error", err)
			}
			if !c.waitToRetry(ctx) {
				return
			}
			err = c.sync(ctx)
		}

		if !c.waitToRenew(ctx) {
			return
		}
		err = c.sync(ctx)
	}
}

// waitToRenew waits for renewInterval, or until there is something to write. It returns false if ctx ends first.
func (c *Checker) waitToRenew(ctx context.Context) bool {
	began := time.Now()
	for wait.Sleep(ctx, retryDelay) {
		if c.hasWrites() || time.Since(began) >= renewInterval {
			return true
		}
	}
	return false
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

// sync reads the record and makes the changes that are due.
func (c *Checker) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()

	c.syncing.Lock()
	defer c.syncing.Unlock()

	recorded, err := c.config.Record.InUse(ctx)
	if err != nil {
		return err
	}
	c.config.Revocations.load(recorded)

	if missing := c.config.Parts.Missing(recorded); c.missing.CompareAndSwap(nil, &missing) {
		for _, part := range missing {
			c.config.Logger.Error("a setting is missing, so this gateway refuses all requests except renewals and releases", "details", part.Explain())
		}
	}

	warned := c.Warnings()
	c.recorded.Store(&recorded)
	for _, warning := range c.Warnings() {
		if !slices.Contains(warned, warning) {
			c.config.Logger.Warn(warning)
		}
	}

	for _, part := range c.due() {
		if err := c.config.Record.AddInUse(ctx, part.Name); err != nil {
			return err
		}
		c.recorded.Store(new(slices.Concat(*c.recorded.Load(), []string{part.Name})))
	}

	c.config.Revocations.save(ctx, c.config.Record, c.isServing.Load())
	return nil
}

// hasWrites reports whether a part or a change to the revocations is due to be recorded.
func (c *Checker) hasWrites() bool {
	return len(c.due()) > 0 || c.config.Revocations.isDue(c.isServing.Load())
}

// unrecorded returns the used parts that the record lacks.
func (c *Checker) unrecorded() []Part {
	recorded := *c.recorded.Load()
	return slices.DeleteFunc(slices.Clone(c.config.Parts.Used), func(part Part) bool { return slices.Contains(recorded, part.Name) })
}

// due returns the unrecorded parts that this gateway has reached. It returns none until the gateway is serving, or if it
// refuses requests because a part is missing.
func (c *Checker) due() []Part {
	if !c.isServing.Load() || len(c.Missing()) > 0 {
		return nil
	}
	return slices.DeleteFunc(c.unrecorded(), func(part Part) bool { return !c.config.WasReached(part) })
}

// NoteServing records that the gateway is listening or has received a request. It's cheap enough to call for each one.
func (c *Checker) NoteServing() {
	if c != nil && !c.isServing.Load() {
		c.isServing.Store(true)
	}
}

// CatchUp does now what the background work would do shortly. It keeps a gateway from becoming ready before it has
// checked the record and added its own parts.
func (c *Checker) CatchUp(ctx context.Context) {
	if c == nil {
		return
	}

	isUnchecked := c.missing.Load() == nil
	if isUnchecked || c.hasWrites() {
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

// Warnings returns a warning for each part that was recorded after this gateway started without it. It doesn't contact
// the store.
func (c *Checker) Warnings() (all []string) {
	if c == nil {
		return nil
	}

	for _, part := range c.config.Parts.Missing(*c.recorded.Load()) {
		if !slices.Contains(c.Missing(), part) {
			all = append(all, part.warning())
		}
	}
	return all
}

// Close stops the background work. It first records what is due, which matters just after a start or a reload.
func (c *Checker) Close() error {
	c.stop()
	c.running.Wait()

	if c.hasWrites() && !c.config.IsDown() {
		if err := c.sync(context.Background()); err != nil {
			c.config.Logger.Warn("can't update the store's record of revoked keys and of the settings in use", "error", err)
		}
	}
	return nil
}
