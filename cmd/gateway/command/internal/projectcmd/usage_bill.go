package projectcmd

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

// Gateways flush usage every 5 seconds, so a period's totals are incomplete for a short while after it ends.
const (
	settlingTime  = 30 * time.Second // incomplete responses are retried until this much time has passed since the period ended
	settlingPause = 2 * time.Second
)

// checkLastMonth returns an error if a new month has begun in the local time zone (that of now) but not yet in UTC.
// Billing uses UTC, so during those hours "--month last" would select one month too early: a month that was already
// billed.
func checkLastMonth(now time.Time) error {
	current := usage.Month.At(now)
	year, month, _ := now.Date()
	localMonth := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	if !localMonth.After(current.Start()) {
		return nil
	}

	return fmt.Errorf("--month last: %s hasn't ended in UTC, the billing time zone: run this again at %s or later",
		current.Start().Month(), current.End().In(now.Location()).Format("2006-01-02 15:04 MST"))
}

// hasEnded reports whether the requested period had ended when the command started.
func (f usageFlags) hasEnded() bool {
	return !f.requested.Until.IsZero() && !f.requested.Until.After(f.startedAt)
}

// isCutShort reports whether the requested period has ended here, but not by the clock of the gateway that responded.
func (f usageFlags) isCutShort(header http.Header) bool {
	_, until := coveredPeriod(header)
	return f.hasEnded() && until.Before(f.requested.Until.Truncate(time.Second))
}

// caveats returns the reasons why a response may undercount usage.
func (f usageFlags) caveats(header http.Header) []string {
	caveats := header.Values(usageapi.HeaderIncomplete)
	if f.isCutShort(header) {
		caveats = append(caveats, "By the gateway's clock, the period hasn't ended yet.")
	}
	return caveats
}

// checkExact implements --strict. It returns an error unless the response is complete and covers exactly the requested period.
func (f usageFlags) checkExact(header http.Header) error {
	switch {
	case f.requested.Until.IsZero():
		return errors.New("--strict: the time range has no end; add --until or use --month")
	case !f.hasEnded():
		return fmt.Errorf("--strict: the time range hasn't ended; run this again at %s UTC or later", f.requested.Until.UTC().Format(time.DateTime))
	case coversMore(header, f.requested.Query):
		return errors.New("--strict: the time range was widened to whole hours or days, so it covers more than you asked for; " +
			"set --since and --until to UTC dates")
	case len(f.caveats(header)) > 0:
		return errors.New("--strict: usage may be missing; see the warnings above")
	}
	return nil
}

// fetchSettled fetches the usage rows. If the period just ended, it retries until every gateway has flushed its usage
// or settlingTime has passed. This matters for billing cron jobs that run at midnight.
func (f usageFlags) fetchSettled(ctx context.Context, fetch func(*[]usageapi.Row) (http.Header, error)) ([]usageapi.Row, http.Header, error) {
	isBill := f.requested.Month != ""
	until := f.requested.Until
	endsOnTheHour := usage.Hour.At(until).Start().Equal(until) // any other end time is rounded up, so its hour isn't over yet

	for {
		var rows []usageapi.Row
		header, err := fetch(&rows)
		if err == nil && isBill && f.isCutShort(header) {
			err = fmt.Errorf("the month %s hasn't ended by the gateway's clock; try again later", f.requested.Month)
		}

		isSettling := f.hasEnded() && endsOnTheHour && time.Since(until) < settlingTime
		mayImprove := len(f.caveats(header)) > 0
		if err != nil {
			mayImprove = isBill // a gateway refuses a bill until the others have flushed
		}
		if !isSettling || !mayImprove {
			return rows, header, err
		}
		if !wait.Sleep(ctx, settlingPause) {
			return nil, nil, ctx.Err()
		}
	}
}
