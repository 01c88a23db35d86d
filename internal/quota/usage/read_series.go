package usage

import (
	"context"
	"fmt"
	"time"
)

// ReadSeries returns one project's usage with a row for every day or hour that has begun and is still kept. q needs a
// Project, a Since time, and ByDay or ByHour. Unlike Read, it also lists deleted days and hours in Result.Gaps.
//
// A range that has ended may be used for an invoice, so ReadSeries fails as long as a retry could give a better result.
func (m *Meter) ReadSeries(ctx context.Context, q Query) (Result, error) {
	now := time.Now()
	unit := Unit(q.By)
	oldest, days := m.oldestKept(unit, now)

	wanted := Span{unit.At(q.Since).Start(), unit.At(now).End()}
	if !q.Until.IsZero() {
		wanted.End = ceiling(unit, earlier(q.Until, wanted.End))
	}
	q.Since = later(wanted.Start, oldest)
	q.Until = wanted.End

	var result Result
	if q.Since.Before(q.Until) {
		var err error
		if result, err = m.readRange(ctx, q, now); err != nil {
			return Result{}, err
		}
	}

	result.Rows = everyPeriod(q, result.Rows)
	result.Gaps = append(result.Gaps, result.deleted...)
	if wanted.Start.Before(oldest) {
		result.Gaps = append(result.Gaps, Gap{Cause: causeExpired, From: wanted.Start, Until: earlier(oldest, wanted.End)})
		result.Caveats = append(result.Caveats, fmt.Sprintf("This usage is kept for %d days; there are no rows before %s.", days, timeText(oldest)))
	}
	return result, nil
}

// oldestKept returns the start of the oldest hour or day that m keeps, and for how many days it keeps them.
func (m *Meter) oldestKept(u Unit, now time.Time) (start time.Time, days int) {
	days = m.keptDays()
	if u == Hour {
		days = keptHours / 24
	}
	return u.At(now.UTC().AddDate(0, 0, -days)).Start(), days
}

// readRange reads whole days or hours. It fails if the range has ended but more of its usage may still arrive.
func (m *Meter) readRange(ctx context.Context, q Query, now time.Time) (Result, error) {
	if q.Until.After(now) {
		return m.readCurrent(ctx, q, now)
	}

	m.AwaitWrites(ctx, q.Until)
	result, err := m.Read(ctx, q)
	if err := result.CheckFinal("a range that has ended"); err != nil {
		return Result{}, err
	}
	return result, err
}

// everyPeriod returns one row for each day or hour in q's range, with the sum of the given rows for that time.
func everyPeriod(q Query, rows []Row) (all []Row) {
	unit := Unit(q.By)
	positions := map[Period]int{}
	for p := unit.At(q.Since); p.Start().Before(q.Until); p = unit.At(p.End()) {
		positions[p] = len(all)
		all = append(all, Row{Project: q.Project, Time: p.Start()})
	}

	for _, row := range rows {
		if i, isInRange := positions[unit.At(row.Time)]; isInRange {
			all[i].Add(row.Counts)
			all[i].Credits += row.Credits
		}
	}
	return all
}
