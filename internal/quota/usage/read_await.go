package usage

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/wait"
)

const (
	maxAwait      = 3 * writeInterval // time after a range's end by which healthy gateways have written its usage
	awaitInterval = 100 * time.Millisecond
)

// CheckFinal returns an error if more of the result's usage may still arrive. subject starts the error's text and names
// what is waiting, like "a bill".
func (r Result) CheckFinal(subject string) error {
	i := slices.IndexFunc(r.Gaps, Gap.IsTemporary)
	if i < 0 {
		return nil
	}
	return errors.New(subject + " waits for all usage, for up to an hour after a crash: " + strings.TrimSuffix(r.Gaps[i].String(), "."))
}

// AwaitWrites waits for the other gateways to write the last usage of a time range that ended moments ago, and leaves
// the caller time for a read. If it gives up, [Meter.Read] reports what is missing as a temporary gap.
func (m *Meter) AwaitWrites(ctx context.Context, until time.Time) {
	until = ceiling(Hour, until) // a Query rounds its end up in the same way
	giveUp := until.Add(maxAwait)
	if deadline, ok := ctx.Deadline(); ok {
		giveUp = earlier(giveUp, deadline.Add(-flushTimeout))
	}
	ctx, cancel := context.WithDeadline(ctx, giveUp)
	defer cancel()

	isLate := func(b storedHeartbeat) bool {
		g, _ := b.gap(time.Time{}, time.Now())
		return g.Cause == causeLate && g.From.Before(until) && b.row.Key != m.heartbeatState.key
	}
	for ctx.Err() == nil && !until.After(time.Now()) {
		s, err := readState(ctx, m.config.Lists)
		if err != nil || !slices.ContainsFunc(s.heartbeats, isLate) {
			return
		}
		wait.Sleep(ctx, awaitInterval)
	}
}
