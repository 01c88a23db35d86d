package usage

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/google/uuid"
)

const (
	// All balances are read at each tick, so that even a gateway without requests knows who has used up a quota. Each
	// projectsPerTick projects add one tick to that interval, up to idleLoadInterval. That longest interval also
	// applies if no gateway has had a request for quietTime.
	projectsPerTick  = 10_000
	idleLoadInterval = time.Minute
	quietTime        = 10 * time.Minute

	// If a request finds a balance older than this, the balance is read again at once.
	staleAge = writeInterval + time.Second
	// Reads of stale balances are at least this far apart.
	stalePause = 500 * time.Millisecond

	// A month that begins on a billing day has no stored total, so it's added up from its days. The earlier days hardly
	// change, and are read only this often. Those reads are spread over daysSpread, so that no tick has to do them all.
	daysInterval = 10 * time.Minute
	daysSpread   = time.Minute

	projectsPerRead     = 500
	projectsPerDaysRead = 50 // each may have 30 days
)

// storedAmounts is what the Storage has of a project, for today and for the calendar month.
type storedAmounts struct{ today, month Amount }

// loading is what a Meter remembers about reading all balances.
type loading struct {
	next          time.Time // time of the next read
	nextLastMonth time.Time // time after which a read also looks for the projects of last month
	total         Amount    // total of all projects in this calendar month
	changed       time.Time // time of the last change of that total
}

// note schedules the next read of all balances, given the result of the read that started at began.
func (l *loading) note(began time.Time, stored map[uuid.UUID]storedAmounts) {
	var total Amount
	for _, amounts := range stored {
		total = total.plus(amounts.month)
	}
	if total != l.total || l.changed.IsZero() {
		l.total = total
		l.changed = began
	}

	interval := min(writeInterval*time.Duration(1+len(stored)/projectsPerTick), idleLoadInterval)
	if began.Sub(l.changed) > quietTime {
		interval = idleLoadInterval
	}
	l.next = began.Add(interval - writeInterval/2) // a little early, because ticks aren't exact
}

// refreshBalances reads all balances if that is due, and then those that requests have asked for. After an error, the
// next tick tries again.
func (m *Meter) refreshBalances(ctx context.Context) {
	if !m.config.HasLimits() {
		m.mu.Lock()
		defer m.mu.Unlock()
		clear(m.balances)
		m.loading = loading{}
		m.reads = outcomes{}
		return
	}

	if now := time.Now(); !now.Before(m.loading.next) {
		err := m.refreshAll(ctx, now)
		m.noteRead(err)
		if err != nil {
			return
		}
	}

	m.refreshWanted(ctx)
}

// refreshAll reads the balances of all projects that have a limit, and usage in their current month.
func (m *Meter) refreshAll(ctx context.Context, now time.Time) error {
	today := Day.At(now)
	month := Month.At(now)
	selection := Selection{Periods: []Period{today, month}}

	// A project with a billing day may have used up its month before the 1st, and have no usage since. Last month's
	// sums name such projects. Once one has a balance, that keeps being read.
	withLastMonth := m.config.HasBillingDays() && !now.Before(m.loading.nextLastMonth)
	if withLastMonth {
		selection.Periods = append(selection.Periods, Month.At(month.Start().Add(-time.Hour)))
	}
	known := m.projectsWhose(func(b *balance) bool { return b.billingDay > 1 })

	stored, err := m.readBalances(ctx, selection, known)
	if err != nil {
		return err
	}

	m.loading.note(now, stored)
	if withLastMonth {
		m.loading.nextLastMonth = now.Add(daysInterval)
	}
	return nil
}

func (m *Meter) refreshWanted(ctx context.Context) {
	for projects := range slices.Chunk(m.projectsWhose(func(b *balance) bool { return b.wanted }), projectsPerRead) {
		now := time.Now()
		_, err := m.readBalances(ctx, Selection{Periods: []Period{Day.At(now), Month.At(now)}, Projects: projects}, projects)
		m.noteRead(err)
		if err != nil {
			return
		}
	}
}

// projectsWhose returns the projects whose balance matches.
func (m *Meter) projectsWhose(matches func(*balance) bool) (projects []uuid.UUID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for project, b := range m.balances {
		if matches(b) {
			projects = append(projects, project)
		}
	}
	return projects
}

// readBalances sets the balances of the projects that a selection finds, and of those in also. The selection's first
// two periods are today and this calendar month. It returns what it has read of those.
func (m *Meter) readBalances(ctx context.Context, s Selection, also []uuid.UUID) (map[uuid.UUID]storedAmounts, error) {
	today := s.Periods[0]
	stored := make(map[uuid.UUID]storedAmounts, len(also))
	for _, project := range also {
		stored[project] = storedAmounts{}
	}

	err := m.readPaced(ctx, s, func(p Period, e Entry) {
		amounts := stored[e.Project]
		switch p {
		case today:
			amounts.today = e.amount()
		case s.Periods[1]:
			amounts.month = e.amount()
		}
		stored[e.Project] = amounts
	})
	if err != nil {
		return nil, err
	}

	due := map[int][]uuid.UUID{} // the projects whose earlier days have to be read, by their billing day
	for project, amounts := range stored {
		allowed := m.config.Allowed(project)
		r := reading{day: today, billingDay: allowed.BillingDay, storedAmounts: amounts, hasMonth: allowed.BillingDay <= 1}

		// Keep a balance only for projects that have a limit, or that were asked for by name.
		if allowed.Any() || s.Projects != nil {
			if needsDays := m.setBalance(project, r); needsDays {
				due[r.billingDay] = append(due[r.billingDay], project)
			}
		}
		m.pacer.rest(ctx)
	}

	for billingDay, all := range due {
		for projects := range slices.Chunk(all, projectsPerDaysRead) {
			if err := m.readEarlierDays(ctx, today, billingDay, projects, stored); err != nil {
				return nil, err
			}
		}
	}
	return stored, nil
}

// readEarlierDays sets the balances of projects with the same billing day. stored has their sums of today.
func (m *Meter) readEarlierDays(ctx context.Context, today Period, billingDay int, projects []uuid.UUID, stored map[uuid.UUID]storedAmounts) error {
	s := Selection{Projects: projects}
	for day := Day.At(BillingMonth(billingDay, today.Start()).Start); day != today; day = Day.At(day.End()) {
		s.Periods = append(s.Periods, day)
	}

	earlierDays := make(map[uuid.UUID]Amount, len(projects))
	err := m.readPaced(ctx, s, func(_ Period, e Entry) { earlierDays[e.Project] = earlierDays[e.Project].plus(e.amount()) })
	if err != nil {
		return err
	}

	for _, project := range projects {
		amounts := storedAmounts{today: stored[project].today}
		amounts.month = amounts.today.plus(earlierDays[project])
		m.setBalance(project, reading{day: today, billingDay: billingDay, storedAmounts: amounts, hasMonth: true})
	}
	return nil
}

// readPaced is Storage.Read, with a time limit and with pauses.
func (m *Meter) readPaced(ctx context.Context, s Selection, visit func(Period, Entry)) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	return m.config.Storage.Read(ctx, s, func(p Period, e Entry) {
		visit(p, e)
		m.pacer.rest(ctx)
	})
}

// reading is what was read from the Storage for one balance.
type reading struct {
	storedAmounts
	day        Period
	billingDay int
	hasMonth   bool // true if month has the project's own month; otherwise the balance keeps its earlier days
}

// setBalance sets a balance to the stored sums, plus the sums that this gateway hasn't queued for writing yet. It
// reports whether the earlier days of its month have to be read.
func (m *Meter) setBalance(project uuid.UUID, r reading) (needsDays bool) {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := time.Now()
	b := m.balances.of(project, r.billingDay, now)
	if b.Day != r.day { // the day has changed since the read
		return false
	}

	today := r.today.plus(m.open.spent(project, b.Day.Start(), now))
	month := b.ThisMonth.minus(b.Today).plus(today)
	if r.hasMonth {
		month = r.month.plus(m.open.spent(project, b.Month.Start, now))
		b.daysDue = nextDaysRead(now)
	}

	// The Storage may or may not have the queued sums yet, so don't let the balance go down.
	if len(m.queue.waiting()) > 0 {
		today = today.atLeast(b.Today)
		month = month.atLeast(b.ThisMonth)
	}

	b.Today = today
	b.ThisMonth = month
	b.read = now
	b.wanted = false
	return !now.Before(b.daysDue)
}

// nextDaysRead returns when the earlier days of a month have to be read again, after a read at now. That is also soon
// after midnight, when all gateways have written the day that has ended.
func nextDaysRead(now time.Time) time.Time {
	dayIsWritten := Day.At(now.Add(-tolerance)).End().Add(tolerance)
	return earlier(now.Add(daysInterval-daysSpread), dayIsWritten).Add(rand.N(daysSpread)) //nolint:gosec // not a secret
}
