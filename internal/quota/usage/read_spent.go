package usage

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
)

// Spending is the usage that counts against a project's daily and monthly quotas.
type Spending struct{ Today, ThisMonth Amount }

// ReadSpending returns a project's spending in the billing month that contains now, along with the Result that has the
// caveats.
func (m *Meter) ReadSpending(ctx context.Context, project uuid.UUID, billingDay int, now time.Time) (Spending, Result, error) {
	result, err := m.readCurrent(ctx, Query{Project: project, Since: BillingMonth(billingDay, now).Start, By: ByDay}, now)
	return Spending{}.plusRows(result.Rows, now), result, err
}

// readCurrent reads some projects' days or hours up to now. It's as current as Read, but adds this gateway's unwritten
// usage from memory if it can, because a flush would make one project wait for the usage of all the others. So several
// rows can have the same project and time.
func (m *Meter) readCurrent(ctx context.Context, q Query, now time.Time) (Result, error) {
	if unwritten, open := m.unwrittenRows(q, now); open != nil {
		result, err := m.readStored(ctx, q, now, m.heartbeat(nil))

		// If a write began meanwhile, the result may already include the unwritten usage.
		if err != nil || len(unwritten) == 0 || m.isOpen(open) {
			result.Rows = append(result.Rows, unwritten...)
			return result, err
		}
	}
	return m.Read(ctx, q)
}

// unwrittenRows returns the selected projects' usage that isn't stored, and the tally that holds it. The tally is nil if
// only a flush can tell, as when some of that usage is on its way to the store.
func (m *Meter) unwrittenRows(q Query, now time.Time) (rows []Row, open *tally) {
	projects := projectSet{}
	for _, project := range q.projects() {
		projects.add(project)
	}

	m.mu.Lock()
	open, queued := m.open, m.unconfirmed
	for project := range projects {
		for _, at := range [...]time.Time{now, now.Add(-time.Hour)} {
			if sums := open.sums[projectHour{project, Hour.At(at).start}]; sums != nil && !at.Before(q.Since) {
				rows = append(rows, Row{Project: project, Time: Unit(q.By).At(at).Start(), Counts: sums.Counts, Credits: sums.Credits})
			}
		}
	}
	isSettled := m.written.After(m.started) && m.writes.err == nil && len(m.gaps) == 0 && !m.isQueuing
	m.mu.Unlock()

	if !isSettled || slices.ContainsFunc(queued, func(e queuedEntry) bool { return projects[e.Project] }) {
		return nil, nil
	}
	return rows, open
}

func (m *Meter) isOpen(t *tally) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.open == t
}

// plusRows adds daily rows to s.
func (s Spending) plusRows(rows []Row, now time.Time) Spending {
	for _, row := range rows {
		amount := Amount{row.Requests, row.Credits}
		s.ThisMonth = s.ThisMonth.plus(amount)
		if row.Time.Equal(Day.At(now).Start()) {
			s.Today = s.Today.plus(amount)
		}
	}
	return s
}
