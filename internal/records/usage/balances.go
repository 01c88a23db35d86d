package usage

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
)

const (
	maxBalances = 200_000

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

	projectsPerRead = 500
	nearLimit       = 0.8 // fraction of a quota from which NearLimits reports it
)

// Spent is the number of a project's admitted requests, as far as this gateway knows.
type Spent struct{ Today, ThisMonth int64 }

// balance is what a project with a limit per day or month has spent.
type balance struct {
	Spent
	day    Period    // the day that Today refers to
	read   time.Time // time of the last read from the Storage
	wanted bool      // a request has asked for the balance since then
}

type balances map[uuid.UUID]*balance

// of returns the balance of a project. It creates a missing one, and resets the counts on a new day or month.
func (all balances) of(project uuid.UUID, now time.Time) *balance {
	b := all[project]
	if b == nil {
		all.evictIfFull()
		b = &balance{}
		all[project] = b
	}

	if today := Day.At(now); today != b.day {
		if Month.At(now) != Month.At(b.day.Start()) {
			b.ThisMonth = 0
		}
		b.Today = 0
		b.day = today
	}
	return b
}

// evictIfFull drops an arbitrary balance if there are too many. That one is read again when a request needs it.
func (all balances) evictIfFull() {
	if len(all) < maxBalances {
		return
	}
	for project := range all {
		delete(all, project)
		return
	}
}

func (all balances) spend(project uuid.UUID) {
	if b := all[project]; b != nil {
		b.Today++
		b.ThisMonth++
	}
}

// Reserve counts a request in what Spent returns. It doesn't add it to the sums yet, because those never go down. The
// caller must then either call Release, or Add a [Request] with Reserved set.
func (m *Meter) Reserve(project uuid.UUID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reserved[project]++
}

// Release ends the reservation of a request that was never sent.
func (m *Meter) Release(project uuid.UUID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.release(project)
}

func (m *Meter) release(project uuid.UUID) {
	m.reserved[project]--
	if m.reserved[project] <= 0 {
		delete(m.reserved, project)
	}
}

// Spent returns what a project has used or reserved, and today's date, without waiting for the Storage. It includes
// this gateway's requests at once, and those of other gateways after a few seconds. While the Storage can't be read,
// it uses the last known sums of the other gateways.
func (m *Meter) Spent(project uuid.UUID) (spent Spent, today Period) {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := time.Now() // read under the lock, so that a balance never goes back to yesterday
	b := m.balances.of(project, now)

	// If the balance is out of date, wake the background goroutine to read it. This request doesn't wait for that.
	if !b.wanted && now.Sub(b.read) > staleAge {
		select {
		case m.stale <- struct{}{}:
		default:
		}
	}
	b.wanted = true

	reserved := m.reserved[project]
	return Spent{Today: b.Today + reserved, ThisMonth: b.ThisMonth + reserved}, b.day
}

// loading is what a Meter remembers about reading all balances.
type loading struct {
	next     time.Time // time of the next read
	requests int64     // total requests of all projects in this month
	changed  time.Time // time of the last change of that total
}

// note schedules the next read of all balances, given the result of the read that started at began.
func (l *loading) note(began time.Time, stored map[uuid.UUID]Spent) {
	var requests int64
	for _, spent := range stored {
		requests += spent.ThisMonth
	}
	if requests != l.requests || l.changed.IsZero() {
		l.requests = requests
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
		stored, err := m.readBalances(ctx, nil)
		if err != nil {
			return
		}
		m.loading.note(now, stored)
	}

	m.refreshWanted(ctx)
}

func (m *Meter) refreshWanted(ctx context.Context) {
	for projects := range slices.Chunk(m.wantedBalances(), projectsPerRead) {
		if _, err := m.readBalances(ctx, projects); err != nil {
			return
		}
	}
}

func (m *Meter) wantedBalances() (projects []uuid.UUID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for project, b := range m.balances {
		if b.wanted {
			projects = append(projects, project)
		}
	}
	return projects
}

// readBalances reads the balances of some projects, or of all that have usage if projects is nil. It returns the
// stored sums.
func (m *Meter) readBalances(ctx context.Context, projects []uuid.UUID) (map[uuid.UUID]Spent, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()

	today := Day.At(time.Now())
	stored := make(map[uuid.UUID]Spent, len(projects))
	for _, project := range projects {
		stored[project] = Spent{}
	}

	selection := Selection{Periods: []Period{today, Month.At(today.Start())}, Projects: projects}
	err := m.config.Storage.Read(ctx, selection, func(p Period, e Entry) {
		spent := stored[e.Project]
		if p == today {
			spent.Today = e.Requests
		} else {
			spent.ThisMonth = e.Requests
		}
		stored[e.Project] = spent
		m.pacer.rest(ctx)
	})

	m.noteRead(err)
	if err != nil {
		return nil, err
	}

	for project, spent := range stored {
		// Keep a balance only for projects that have a limit, or that were asked for by name.
		if day, month := m.config.Allowed(project); day > 0 || month > 0 || projects != nil {
			m.setBalance(project, today, spent)
		}
		m.pacer.rest(ctx)
	}
	return stored, nil
}

// setBalance sets a balance to the stored sums, plus the sums that this gateway hasn't queued for writing yet.
func (m *Meter) setBalance(project uuid.UUID, day Period, spent Spent) {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := time.Now()
	b := m.balances.of(project, now)
	if b.day != day { // the day has changed since the read
		return
	}

	spent.Today += m.open.requests(project, day, now)
	spent.ThisMonth += m.open.requests(project, Month.At(now), now)
	// The Storage may or may not have the queued sums yet, so don't let the balance go down.
	if len(m.queue.waiting()) > 0 {
		spent.Today = max(spent.Today, b.Today)
		spent.ThisMonth = max(spent.ThisMonth, b.ThisMonth)
	}
	*b = balance{Spent: spent, day: day, read: now}
}

// Share is the part of a limit per day or month that a project has used.
type Share struct {
	Project       uuid.UUID
	Limit         Limit
	Used, Allowed int64
}

// Ratio returns the fraction of the limit that is used. It's 1 when the limit is reached.
func (s Share) Ratio() float64 { return float64(s.Used) / float64(s.Allowed) }

// NearLimits returns the shares of 80 % or more, the highest first. It does no I/O.
func (m *Meter) NearLimits() (near []Share) {
	for project, spent := range m.allSpent() {
		day, month := m.config.Allowed(project)
		for _, s := range []Share{{project, PerDay, spent.Today, day}, {project, PerMonth, spent.ThisMonth, month}} {
			if s.Allowed > 0 && s.Ratio() >= nearLimit {
				near = append(near, s)
			}
		}
	}
	slices.SortFunc(near, func(a, b Share) int {
		return cmp.Or(cmp.Compare(b.Ratio(), a.Ratio()), compareIDs(a.Project, b.Project), cmp.Compare(a.Limit, b.Limit))
	})
	return near
}

func (m *Meter) allSpent() map[uuid.UUID]Spent {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	all := make(map[uuid.UUID]Spent, len(m.balances))
	for project := range m.balances {
		all[project] = m.balances.of(project, now).Spent
	}
	return all
}
