package usage

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/lists"
)

const (
	writeInterval = 5 * time.Second
	retryInterval = 250 * time.Millisecond // while the gateway stops
	callTimeout   = 10 * time.Second       // of one call to the Storage
)

// Config configures a Meter. Only Storage is required.
type Config struct {
	Storage Storage
	Lists   lists.Storage // for the times of which usage is incomplete
	Private bool          // the Storage is in this gateway's memory
	Room    func() Room
	Logger  *slog.Logger

	// Allowed returns a project's limits per day and per month; 0 means none.
	Allowed func(project uuid.UUID) (day, month int64)
	// HasLimits reports whether any project has such a limit.
	HasLimits func() bool
	// Silent returns the gateways that have stopped reporting.
	Silent func(context.Context) ([]Silence, error)
}

// Meter counts the requests of a gateway, and reads the usage of all. It's safe for concurrent use.
type Meter struct {
	config  Config
	started time.Time
	stale   chan struct{} // a request has found a balance out of date
	stop    context.CancelFunc
	stopped chan struct{}

	mu       sync.Mutex // guards the following
	open     *tally
	balances balances
	gaps     gaps      // that aren't stored yet
	dropped  int64     // requests since the start
	err      error     // of the last write
	behind   time.Time // since when writes fail

	turn    chan struct{} // is held while the following are used
	queue   queue
	keeping housekeeping
	loading loading
}

// Start returns a Meter that writes in the background until it's closed.
func Start(c Config) *Meter {
	c.Logger = cmp.Or(c.Logger, slog.Default())
	if c.Lists == nil {
		c.Lists = lists.InMemory()
	}
	if c.Room == nil {
		c.Room = func() Room { return Room{} }
	}
	if c.HasLimits == nil {
		c.HasLimits = func() bool { return false }
	}
	if c.Silent == nil {
		c.Silent = func(context.Context) ([]Silence, error) { return nil, nil }
	}
	ctx, stop := context.WithCancel(context.Background())
	m := &Meter{
		config: c, started: time.Now(), stale: make(chan struct{}, 1), stop: stop, stopped: make(chan struct{}),
		open: newTally(), balances: balances{}, gaps: gaps{}, turn: make(chan struct{}, 1),
	}
	go m.run(ctx)
	return m
}

// Add counts a request, without waiting for the Storage.
func (m *Meter) Add(r Request) {
	r.Caller = r.Caller.cleaned()
	m.mu.Lock()
	defer m.mu.Unlock()
	if r.Outcome == Admitted {
		m.balances.spend(r.Project)
	}
	if !m.open.add(r) {
		m.dropped++
		m.gaps.note(gap{Cause: causeDropped, From: r.Time, Until: r.Time})
	}
}

func (m *Meter) run(ctx context.Context) {
	defer close(m.stopped)
	ticker := time.NewTicker(writeInterval)
	defer ticker.Stop()
	m.inTurn(ctx, m.refreshBalances)
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			m.inTurn(ctx, m.tick)
		case <-m.stale:
			m.inTurn(ctx, m.refreshWanted)
			pause(ctx, stalePause)
		}
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// inTurn calls do when nothing else uses the queue, unless ctx ends first.
func (m *Meter) inTurn(ctx context.Context, do func(context.Context)) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
		do(ctx)
	case <-ctx.Done():
	}
}

func (m *Meter) tick(ctx context.Context) {
	err := m.write(ctx)
	if ctx.Err() == nil {
		m.report(err)
	}
	m.refreshBalances(ctx)
	m.keepHouse(ctx)
}

// Flush writes what has been counted so far.
func (m *Meter) Flush(ctx context.Context) error {
	err := context.DeadlineExceeded // if it doesn't get its turn
	m.inTurn(ctx, func(ctx context.Context) { err = m.write(ctx) })
	return err
}

// write writes what waits from before, and then the open sums. Those stay open while writes fail, so that they
// go on adding up instead of growing in number.
func (m *Meter) write(ctx context.Context) error {
	if err := m.drain(ctx); err != nil {
		return err
	}
	if entries := m.takeOpen().entries(); len(entries) > 0 {
		m.queue.push(entries, time.Now())
	}
	if err := m.drain(ctx); err != nil {
		return err
	}
	return m.storeGaps(ctx)
}

func (m *Meter) takeOpen() *tally {
	m.mu.Lock()
	defer m.mu.Unlock()
	taken := m.open
	m.open = newTally()
	return taken
}

func (m *Meter) drain(ctx context.Context) error {
	for len(m.queue.waiting()) > 0 || m.queue.needsCheck(time.Now()) {
		if err := m.writeBatch(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (m *Meter) writeBatch(ctx context.Context) error {
	if m.keeping.isDueBySize() {
		m.keepHouse(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	b := m.queue.nextBatch(time.Now())
	if m.keeping.hoursFull || m.config.Room().Short {
		b.Finest = Day
	}
	written := m.queue.base + int64(m.queue.written)
	lostFrom, err := m.queue.write(ctx, m.config.Storage, b)
	if err != nil {
		return err
	}
	m.keeping.noteWritten(b, m.queue.base+int64(m.queue.written)-written)
	if !lostFrom.IsZero() {
		m.config.Logger.Warn("the store has lost usage that it had confirmed; the last minute is written again", "since", lostFrom)
		m.mu.Lock()
		defer m.mu.Unlock()
		m.gaps.note(gap{Cause: causeLost, From: lostFrom, Until: time.Now()})
	}
	return nil
}

// report logs the start and the end of an outage.
func (m *Meter) report(err error) {
	m.mu.Lock()
	before := m.err
	m.err = err
	if before == nil {
		m.behind = time.Now().Add(-writeInterval)
	}
	dropped := m.dropped
	m.mu.Unlock()
	switch {
	case err != nil && before == nil:
		m.config.Logger.Warn("usage waits in memory until it can be written", "error", err)
	case err == nil && before != nil:
		m.config.Logger.Info("usage is written again", "requests_dropped_since_start", dropped)
	}
}

// Err returns an error while usage can't be written.
func (m *Meter) Err() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.err != nil {
		return fmt.Errorf("usage can't be written: %w", m.err)
	}
	return nil
}

// Dropped returns the number of requests that there was no room for.
func (m *Meter) Dropped() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.dropped
}

// Close writes the last sums. It tries until ctx ends, and then logs those that may be missing.
func (m *Meter) Close(ctx context.Context) {
	m.stop()
	<-m.stopped
	m.turn <- struct{}{}
	defer func() { <-m.turn }()
	err := m.write(ctx)
	if err != nil && m.hasUnwritten() {
		m.config.Logger.Warn("shutting down: the last usage waits for the store, until the shutdown timeout", "error", err)
	}
	for err != nil && ctx.Err() == nil && m.hasUnwritten() {
		pause(ctx, retryInterval)
		if ctx.Err() == nil {
			err = m.write(ctx)
		}
	}
	if err != nil {
		m.logUnwritten(err)
	}
}

func (m *Meter) hasUnwritten() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.queue.waiting()) > 0 || len(m.open.sums) > 0
}

const maxLoggedSums = 1000

// logUnwritten leaves the operator what is needed to correct a bill.
func (m *Meter) logUnwritten(err error) {
	unwritten := append(m.queue.waiting(), m.takeOpen().entries()...)
	if len(unwritten) == 0 {
		return
	}
	log := m.config.Logger
	log.Error("the last usage could not be written in time", "error", err, "sums", len(unwritten))
	for _, e := range unwritten[:min(len(unwritten), maxLoggedSums)] {
		log.Warn("usage that may be missing", "project_id", e.Project.String(), "hour", e.hour.Start(),
			"requests", e.Requests, "failed", e.Failed, "limited", e.Limited, "lock_requests", e.LockRequests, "lock_limited", e.LockLimited)
	}
}
