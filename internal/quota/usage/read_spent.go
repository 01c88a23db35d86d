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
// caveats. It's as current as Read, but adds this gateway's unwritten usage from memory if it can, because a flush would
// make one project wait for the usage of all the others.
func (m *Meter) ReadSpending(ctx context.Context, project uuid.UUID, billingDay int, now time.Time) (Spending, Result, error) {
	q := Query{Project: project, Since: BillingMonth(billingDay, now).Start, By: ByDay}

	if unwritten, open := m.unwrittenSpending(q, now); open != nil {
		result, err := m.readStored(ctx, q, now, m.heartbeat(nil))

		// If a write began meanwhile, the result may already include the unwritten usage.
		if err != nil || unwritten == (Spending{}) || m.isOpen(open) {
			return unwritten.plusRows(result.Rows, now), result, err
		}
	}

	result, err := m.Read(ctx, q)
	return Spending{}.plusRows(result.Rows, now), result, err
}

// unwrittenSpending returns the project's spending that isn't stored, and the tally that holds it. The tally is nil if
// only a flush can tell, as when some of the project's usage is on its way to the store.
func (m *Meter) unwrittenSpending(q Query, now time.Time) (Spending, *tally) {
	m.mu.Lock()
	open, queued := m.open, m.unconfirmed
	unwritten := Spending{Today: open.spent(q.Project, Day.At(now).Start(), now), ThisMonth: open.spent(q.Project, q.Since, now)}
	isSettled := m.written.After(m.started) && m.writes.err == nil && len(m.gaps) == 0 && !m.isQueuing
	m.mu.Unlock()

	if !isSettled || slices.ContainsFunc(queued, func(e queuedEntry) bool { return e.Project == q.Project }) {
		return Spending{}, nil
	}
	return unwritten, open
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
