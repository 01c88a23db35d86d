package usage

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/build"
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
	Gateway string        // its name in answers
	Room    func() Room
	Logger  *slog.Logger

	// Allowed returns a project's limits per day and per month; 0 means none.
	Allowed func(project uuid.UUID) (day, month int64)
	// HasLimits reports whether any project has such a limit.
	HasLimits func() bool
	// Silent returns the gateways of an older release that have stopped reporting.
	Silent func(context.Context) ([]Silence, error)
}

// Meter counts the requests of a gateway, and reads the usage of all. It's safe for concurrent use.
type Meter struct {
	config  Config
	started time.Time
	tried   chan struct{} // is closed after the first calls of the Storage
	stale   chan struct{} // a request has found a balance out of date
	stop    context.CancelFunc
	stopped chan struct{}

	lastPeriods atomic.Pointer[periods] // as they were read last

	mu            sync.Mutex // guards the following
	open          *tally
	balances      balances
	reserved      map[uuid.UUID]int64 // requests that are admitted, but not sent yet
	gaps          gaps                // that aren't stored yet
	dropped       int64               // requests since the start
	written       time.Time           // all that was counted before is stored, or in a stored gap
	reads, writes outcomes
	closing       bool     // no callers are held back
	unconfirmed   []queued // the waiting entries of the queue, for a Close that can't wait for a write

	turn     chan struct{} // is held while the following are used
	queue    queue
	pulse    pulse
	lastCopy time.Time // into the store, as far as this gateway has noticed
	keeping  housekeeping
	loading  loading
}

// Start returns a Meter that writes in the background until it's closed.
func Start(c Config) *Meter {
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.Gateway = cmp.Or(c.Gateway, build.Instance())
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
	now := time.Now()
	m := &Meter{
		config: c, started: now, tried: make(chan struct{}), stale: make(chan struct{}, 1), stop: stop, stopped: make(chan struct{}),
		open: newTally(), balances: balances{}, reserved: map[uuid.UUID]int64{}, gaps: gaps{}, written: now,
		turn: make(chan struct{}, 1), pulse: pulse{key: lists.Key{Group: heartbeats, Name: rand.Text()}},
	}
	go m.run(ctx)
	return m
}

// Add counts a request, without waiting for the Storage.
func (m *Meter) Add(r Request) {
	r.Caller = r.Caller.cleaned()
	m.mu.Lock()
	defer m.mu.Unlock()
	if r.Reserved {
		m.release(r.Project)
	}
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

	m.inTurn(ctx, func(ctx context.Context) {
		_ = m.checkStore(ctx) // the first tick tries again, and reports it
		m.refreshBalances(ctx)
	})
	close(m.tried)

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
		if ctx.Err() == nil { // select picks at random if both are ready
			do(ctx)
		}
	case <-ctx.Done():
	}
}

func (m *Meter) tick(ctx context.Context) {
	err := m.write(ctx)
	if errors.Is(err, errBeatRefused) { // another gateway has changed the row, or the store has lost it
		err = m.write(ctx)
	}
	if ctx.Err() == nil {
		m.reportWrite(err)
	}
	m.refreshBalances(ctx)
	m.keepHouse(ctx)
}

// write writes the sums, and the heartbeat if it's due. An idle gateway sends only that.
func (m *Meter) write(ctx context.Context) error {
	if !m.pulse.known || m.hasUnwritten() || m.queue.written > 0 {
		if err := m.checkStore(ctx); err != nil {
			m.pulse.known = false
			return err
		}
	}
	err := m.writeSums(ctx)
	if next := m.heartbeat(err); m.pulse.isDue(next) {
		err = cmp.Or(err, m.beat(ctx, next))
	}
	return err
}

// Flush writes what has been counted so far.
func (m *Meter) Flush(ctx context.Context) error {
	err := context.DeadlineExceeded // if it doesn't get its turn
	m.inTurn(ctx, func(ctx context.Context) {
		if err = m.checkStore(ctx); err == nil {
			err = m.writeSums(ctx)
		}
	})
	return err
}

// writeSums writes what waits from before, and then the open sums. Those stay open while writes fail, so that they
// go on adding up instead of growing in number.
func (m *Meter) writeSums(ctx context.Context) error {
	var taken time.Time
	err := m.drain(ctx)
	if err == nil {
		taken = time.Now()
		m.queue.push(m.takeOpen().entries(), taken)
		m.noteUnconfirmed()
		err = m.confirmAndDrain(ctx)
	}
	if err := cmp.Or(err, m.storeGaps(ctx)); err != nil { // a full Redis still accepts gaps
		return err
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.written = taken
	return nil
}

func (m *Meter) hasUnwritten() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.queue.waiting()) > 0 || len(m.open.sums) > 0 || len(m.gaps) > 0
}

// takeOpen returns the sums that are due to be written.
func (m *Meter) takeOpen() *tally {
	m.mu.Lock()
	defer m.mu.Unlock()

	taken := m.open
	if m.closing {
		m.open = newTally()
	} else {
		m.open = taken.holdCallersBack(time.Now())
	}
	return taken
}

// confirmAndDrain calls the store even if nothing waits, as long as there are entries that it may have lost.
func (m *Meter) confirmAndDrain(ctx context.Context) error {
	if m.queue.written > 0 {
		if err := m.writeBatch(ctx); err != nil {
			return err
		}
	}
	return m.drain(ctx)
}

func (m *Meter) drain(ctx context.Context) error {
	for len(m.queue.waiting()) > 0 {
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
	m.noteUnconfirmed()
	m.keeping.noteWritten(b, m.queue.base+int64(m.queue.written)-written)
	if !lostFrom.IsZero() {
		m.noteLoss(lostFrom, time.Now())
	}

	if len(b.Entries) > 0 { // a full store accepts an empty batch
		m.mu.Lock()
		defer m.mu.Unlock()
		m.writes.succeeded = time.Now()
	}
	return nil
}

// Dropped returns the number of requests that there was no room for.
func (m *Meter) Dropped() int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.dropped
}
