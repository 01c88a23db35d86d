package command

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/wait"
)

// Gateways write their usage every 5 seconds, so the last seconds of a period arrive after its end.
const (
	settlingTime  = 30 * time.Second // time after a period's end during which an incomplete response is asked for again
	settlingPause = 2 * time.Second
)

// checkLastMonth returns an error if a new month has begun in the zone of now, but not yet in UTC. The last month in
// UTC is then the one that was billed a month ago.
func checkLastMonth(now time.Time) error {
	current := usage.Month.At(now)
	year, month, _ := now.Date()
	localMonth := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	if !localMonth.After(current.Start()) {
		return nil
	}

	return fmt.Errorf("--month last: %s hasn't ended in UTC, which bills use: run this again at %s or later",
		current.Start().Month(), current.End().In(now.Location()).Format("2006-01-02 15:04 MST"))
}

// hasEnded reports whether the period that was asked for had ended when the command began.
func (f usageFlags) hasEnded() bool {
	return !f.requested.Until.IsZero() && !f.requested.Until.After(f.startedAt)
}

// caveats returns the reasons why a response may be too low.
func (f usageFlags) caveats(header http.Header) []string {
	caveats := header.Values(usageapi.HeaderIncomplete)
	if _, until := coveredPeriod(header); f.hasEnded() && until.Before(f.requested.Until.Truncate(time.Second)) {
		caveats = append(caveats, "By the gateway's clock, the period hasn't ended yet.")
	}
	return caveats
}

// checkExact returns the error of --strict, unless a response has all usage of exactly the span that was asked for.
func (f usageFlags) checkExact(header http.Header) error {
	switch {
	case f.requested.Until.IsZero():
		return errors.New("--strict: the time range has no end; add --until, or use --month")
	case !f.hasEnded():
		return fmt.Errorf("--strict: the time range hasn't ended; run this again at %s UTC or later", f.requested.Until.UTC().Format(time.DateTime))
	case coversMore(header, f.requested.Query):
		return errors.New("--strict: the time range was widened to whole hours or days, so this is more than was asked for; " +
			"give --since and --until as dates in UTC")
	case len(f.caveats(header)) > 0:
		return errors.New("--strict: usage may be missing, as the warnings above say")
	}
	return nil
}

// fetchSettled gets the rows. If the period has just ended, as when cron makes a bill at midnight, it waits until all
// gateways have written it.
func (f usageFlags) fetchSettled(ctx context.Context, fetch func(*[]usageapi.Row) (http.Header, error)) ([]usageapi.Row, http.Header, error) {
	until := f.requested.Until
	endsOnTheHour := usage.Hour.At(until).Start().Equal(until) // any other end is widened to an hour that is still running

	for {
		var rows []usageapi.Row
		header, err := fetch(&rows)

		isSettling := f.hasEnded() && endsOnTheHour && time.Since(until) < settlingTime
		if err != nil || !isSettling || len(f.caveats(header)) == 0 {
			return rows, header, err
		}
		if !wait.Sleep(ctx, settlingPause) {
			return nil, nil, ctx.Err()
		}
	}
}
