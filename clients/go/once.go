package locks

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Run describes a run of a job. The times are those of the gateway's clock.
type Run struct {
	Ran       bool   // this call has run the work; otherwise it's an earlier run
	By        string // name of the worker: its host, unless it has set [Holder]
	StartedAt time.Time
	EndedAt   time.Time // zero unless the run was recorded as a success
}

// Once is like [Client.WithLock], but doesn't run work if the job is done: if a successful run has
// started within the period, or has ended while this call waited. Then it returns that run. Choose a
// period a little shorter than the time between two runs, from 5 seconds to 90 days.
//
// A run is successful if work returns nil before its context has ended. It leaves a mark, the lock
// key + ".done", which the JavaScript client and gateway run --once understand too. If the mark
// can't be written, the error matches [ErrNotRecorded].
func (c *Client) Once(ctx context.Context, key string, period time.Duration, work func(context.Context, *Lease) error, opts ...Option) (run Run, err error) {
	if err := checkOnce(key, period); err != nil {
		return Run{}, inLock(key, err)
	}
	a, err := c.acquire(ctx, key, opts)
	if err != nil {
		return Run{}, err
	}
	a.start(ctx)
	defer func() { err = a.releaseAfter(ctx, err) }()

	m := mark{client: c, key: key + markSuffix, ttl: period}
	last, err := m.read(a.ctx)
	if err != nil {
		return Run{}, err
	}
	if done := markedRun(last); last.Held && a.isCoveredBy(done, period) {
		return done, nil
	}
	err = a.do(func(ctx context.Context, lease *Lease) error {
		run = Run{Ran: true, By: workerName(a.holder), StartedAt: a.grantedAt}
		if err := work(ctx, lease); err != nil {
			return err
		}
		return ctx.Err() // work that was told to stop may have left something undone
	})
	if err != nil {
		return run, err
	}
	a.succeeded.Store(true)
	if run.EndedAt, err = m.replace(ctx, last, run); err != nil {
		return run, fmt.Errorf("%s: %w: %w", key, ErrNotRecorded, err)
	}
	return run, nil
}

// checkOnce finds what the gateway would only refuse after the work has run.
func checkOnce(key string, period time.Duration) error {
	switch {
	case period < 5*time.Second || period > longestLease:
		return errors.New("invalid period: use 5 seconds to 90 days")
	case len(key+markSuffix) > maxName:
		return fmt.Errorf("the key is too long for Once: use up to %d characters", maxName-len(markSuffix))
	}
	return nil
}

// isCoveredBy reports whether an earlier run makes this one unnecessary.
func (a *acquisition) isCoveredBy(done Run, period time.Duration) bool {
	if done.EndedAt.IsZero() { // a server that doesn't tell the time
		return true
	}
	return a.grantedAt.Sub(done.StartedAt) < period || done.EndedAt.After(a.waitedSince)
}
