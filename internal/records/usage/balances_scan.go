package usage

import (
	"context"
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

	// The balances that are in use wait this long for a scan, which saves them a read of their own.
	shortScan = time.Second
)

// scanSchedule is what a Meter remembers from one scan to the next.
type scanSchedule struct {
	next          time.Time // time of the next scan
	nextLastMonth time.Time // time after which a scan also looks for the projects of last month
	total         Amount    // total of all projects in this calendar month
	changed       time.Time // time of the last change of that total
}

// note schedules the next scan, given the result of the one that started at began.
func (s *scanSchedule) note(began time.Time, stored map[uuid.UUID]storedAmounts) {
	var total Amount
	for _, amounts := range stored {
		total = total.plus(amounts.month)
	}
	if total != s.total || s.changed.IsZero() {
		s.total = total
		s.changed = began
	}

	interval := min(writeInterval*time.Duration(1+len(stored)/projectsPerTick), idleLoadInterval)
	if began.Sub(s.changed) > quietTime {
		interval = idleLoadInterval
	}
	s.next = began.Add(interval - writeInterval/2) // a little early, because ticks aren't exact
}

// keepScanning scans all balances after each tick at which that is due, until ctx ends.
func (m *Meter) keepScanning(ctx context.Context) {
	var schedule scanSchedule
	defer m.markTried()

	for m.scanDue.await(ctx) {
		switch {
		case !m.config.HasLimits():
			schedule = scanSchedule{}
			m.forgetBalances()
		case !time.Now().Before(schedule.next):
			m.noteScan(ctx, m.scan(ctx, &schedule))
		}

		m.markTried()
		m.scanOver.send()
	}
}

// refreshAfterTicks starts a scan after each tick, and reads the balances in use that the scan hasn't refreshed in time.
func (m *Meter) refreshAfterTicks(ctx context.Context) {
	for m.ticked.await(ctx) {
		m.scanOver.clear()
		m.scanDue.send()

		limited, cancel := context.WithTimeout(ctx, shortScan)
		m.scanOver.await(limited)
		cancel()

		m.readDirectly(ctx, m.projectsWhose(func(b *balance) bool { return b.wanted }), afterTick)
	}
}

// scan reads the balances of all projects that have a limit, and usage in their current month.
func (m *Meter) scan(ctx context.Context, schedule *scanSchedule) error {
	r := m.beginRead(byScan)
	month := Month.At(r.began)
	selection := Selection{Periods: []Period{r.day, month}}

	// A project with a billing day may have used up its month before the 1st, and have no usage since. Last month's
	// sums name such projects. Once one has a balance, that keeps being read.
	withLastMonth := m.config.HasBillingDays() && !r.began.Before(schedule.nextLastMonth)
	if withLastMonth {
		selection.Periods = append(selection.Periods, Month.At(month.Start().Add(-time.Hour)))
	}
	known := m.projectsWhose(func(b *balance) bool { return b.billingDay > 1 })

	stored, err := m.readBalances(ctx, r, selection, known)
	if err != nil {
		return err
	}
	if Day.At(time.Now()) != r.day { // balances ignore a read from yesterday, so the next tick scans again
		return nil
	}

	schedule.note(r.began, stored)
	if withLastMonth {
		schedule.nextLastMonth = r.began.Add(daysInterval)
	}
	m.isScanned.Store(true)
	return nil
}

// forgetBalances is for a policy without limits per day or month.
func (m *Meter) forgetBalances() {
	m.isScanned.Store(false)

	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.balances)
	m.reads = readOutcomes{}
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
