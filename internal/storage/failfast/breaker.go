// Package failfast answers requests without calling the store when the answer is already known: [CircuitBreaker] during
// an outage, and [DenyCache] for a project that is over its quota.
package failfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Intervals between probes.
const (
	probeInterval     = 10 * time.Second      // while the store is up
	probeIntervalDown = 50 * time.Millisecond // while the store is down
	// probeIntervalMisconfigured applies while the store is failing because of a bad setting. It's longer than
	// probeIntervalDown because such a failure can last for days, and some services charge per command.
	probeIntervalMisconfigured = 2 * time.Second
)

// fullReportWindow is how long the Err method keeps reporting a full store after a request fails with ErrFull. Probes
// alone can't be relied on, because the store may have space for the probe's lease but not for a client's.
const fullReportWindow = 30 * time.Second

// CircuitBreaker fails fast while a store is down, so that requests don't each have to time out. It probes the store in
// the background. A store failure opens the breaker and a successful probe closes it. A caller that gives up early
// never opens it.
//
// Each part of a [Split] store has its own circuit, so an outage in one part doesn't affect projects in the others.
type CircuitBreaker struct {
	store        store.Store
	probeTimeout time.Duration
	log          *slog.Logger
	messages     *messages
	circuits     sync.Map      // maps each part's Store to its *circuit
	lastFull     wait.LastTime // when a request last failed with ErrFull
	ctx          context.Context
	stop         context.CancelFunc
	probers      sync.WaitGroup
}

// circuit is the state of one part of the store.
type circuit struct {
	part     store.Store
	log      *slog.Logger
	messages *messages
	start    sync.Once
	outage   atomic.Pointer[outage] // nil while the part is up
	probeErr atomic.Pointer[error]  // result of the last probe
	probeNow chan struct{}          // signaled by a failed request to trigger an immediate probe
	logged   wait.LastTime          // when logFailure last wrote a line

	loggedTotals wait.LastTime // when totalsFailedMessage was last logged
}

// messages holds the breaker's log messages for one kind of store.
type messages struct{ down, stillDown, recovered, partialFailure string }

var (
	lockStoreMessages = &messages{
		down: "store unavailable: lock requests get 503", recovered: "store recovered",
		stillDown:      "store still unavailable",
		partialFailure: "the store is failing for some requests, which get 503",
	}
	rateLimitStoreMessages = &messages{
		down: "rate limit store unavailable: when_store_unavailable determines whether requests are forwarded", recovered: "rate limit store is back",
		stillDown:      "rate limit store still unavailable",
		partialFailure: "the rate limit store is failing for some requests: when_store_unavailable determines whether they're forwarded",
	}
)

const totalsFailedMessage = "the store is failing to count daily and monthly quotas: each gateway enforces them from the usage it knows about"

// NewCircuitBreaker wraps s and probes it once before it returns. Pass the options that s was opened with: the breaker
// uses their timeout and logger. Closing the breaker also closes s.
func NewCircuitBreaker(s store.Store, o store.Options) *CircuitBreaker {
	ctx, stop := context.WithCancel(context.Background())
	b := &CircuitBreaker{store: s, probeTimeout: o.Timeout, log: o.Logger, messages: lockStoreMessages, ctx: ctx, stop: stop}
	if _, onlyCounts := store.As[ratestore.Store](s); onlyCounts {
		b.messages = rateLimitStoreMessages
	}
	if _, isSplit := s.(store.Split); !isSplit {
		b.store = &struct{ store.Store }{s} // the circuits map needs a comparable key, so wrap s in a pointer
	}

	b.circuit(uuid.Nil)
	return b
}

// circuit returns the circuit for the project's part of the store. It probes the part on first use.
func (b *CircuitBreaker) circuit(project uuid.UUID) *circuit {
	part := b.store
	if split, ok := part.(store.Split); ok {
		part = split.Part(project)
	}

	found, ok := b.circuits.Load(part)
	if !ok {
		found, _ = b.circuits.LoadOrStore(part, &circuit{part: part, log: b.log, messages: b.messages, probeNow: make(chan struct{}, 1)})
	}
	c := found.(*circuit) //nolint:errcheck,forcetypeassert // the map has no other values

	c.start.Do(func() {
		err := b.probe(c)
		b.probers.Go(func() { b.probeUntilGone(c, err) })
	})
	return c
}

// Decide implements Store.
func (b *CircuitBreaker) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	c := b.circuit(charge.Project)
	if o := c.outage.Load(); o != nil {
		// Include the cause as text only. Wrapping it could make this error match ErrUnknown, which would be wrong for
		// a request that was never sent.
		return store.Decision{}, fmt.Errorf("%w: %s", store.ErrDown, o.cause.Error())
	}

	sent := time.Now()
	d, err := c.part.Decide(ctx, charge, command)

	// If a call that only updates quota totals fails, don't open the circuit, because that would make lock requests
	// fail too. Let a probe decide whether there is an outage.
	if err != nil && charge.Totals != nil && !charge.HasWindows() {
		if c.loggedTotals.OncePer(probeInterval) {
			c.log.Warn(totalsFailedMessage, "project_id", charge.Project, "error", err)
			c.triggerProbe()
		}
		return d, err
	}

	// On an outage, open the circuit and trigger a probe to see whether the failure persists.
	if isOutage(err) && !b.gaveUpEarly(ctx, sent) {
		c.set(err)
		c.triggerProbe()
	}
	if err != nil && !isOutage(err) {
		c.logFailure(charge.Project, err)
	}
	if errors.Is(err, store.ErrFull) {
		b.lastFull.Note()
	}
	return d, err
}

func (c *circuit) triggerProbe() {
	select {
	case c.probeNow <- struct{}{}:
	default: // a probe is already pending
	}
}

// logFailure logs an error that isn't an outage. It logs at most once per probeInterval, because a full store or a
// missing replica can fail thousands of requests per second.
func (c *circuit) logFailure(project uuid.UUID, err error) {
	if errors.Is(err, store.ErrRecovering) || errors.Is(err, store.ErrCorrupt) { // these are logged elsewhere
		return
	}

	if c.logged.OncePer(probeInterval) {
		c.log.Error(c.messages.partialFailure, "project_id", project, "error", err)
	}
}

// gaveUpEarly reports whether the caller gave up well before the store timeout, in which case the error says nothing
// about the store's health.
func (b *CircuitBreaker) gaveUpEarly(ctx context.Context, sent time.Time) bool {
	return ctx.Err() != nil && time.Since(sent) < b.probeTimeout*3/4
}

// isOutage reports whether err means that other projects' requests would fail too.
func isOutage(err error) bool {
	return err != nil && !errors.Is(err, store.ErrCorrupt) && !errors.Is(err, store.ErrSlotMigrating) &&
		!errors.Is(err, store.ErrFull) && !errors.Is(err, store.ErrGone) && !errors.Is(err, store.ErrIsolated)
}

// Wait blocks until the breaker lets the project's requests through. It returns immediately if the store is up, and
// returns ctx.Err() if ctx is done first.
func (b *CircuitBreaker) Wait(ctx context.Context, project uuid.UUID) error {
	o := b.circuit(project).outage.Load()
	if o == nil {
		return nil
	}

	select {
	case <-o.over:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Ping implements Store. It always contacts the store. For a Split store, it succeeds if any part is healthy, since the
// gateway can still serve that part's projects.
func (b *CircuitBreaker) Ping(ctx context.Context) error {
	b.circuit(uuid.Nil) // the store's parts may have changed, so make sure at least one current part has a circuit

	var up, down []*circuit
	for c := range b.all() {
		if c.outage.Load() == nil {
			up = append(up, c)
		} else {
			down = append(down, c)
		}
	}

	var errs []error
	for _, c := range slices.Concat(up, down) { // try healthy parts first, because the others may be slow to fail
		err := c.part.Ping(ctx)
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// Down reports whether the breaker is open for at least one part of the store.
func (b *CircuitBreaker) Down() bool {
	return slices.ContainsFunc(slices.Collect(b.all()), func(c *circuit) bool { return c.outage.Load() != nil })
}

// Err returns the reason that lock requests are failing in some part of the store, or nil. In order of precedence, it
// returns the cause of an outage, the last probe's error, or ErrFull if a request recently failed with it. Err doesn't
// contact the store.
func (b *CircuitBreaker) Err() error {
	var failedProbe error
	for c := range b.all() {
		if o := c.outage.Load(); o != nil {
			return o.cause
		}
		if err := c.probeErr.Load(); err != nil && !errors.Is(*err, store.ErrGone) {
			failedProbe = cmp.Or(failedProbe, *err)
		}
	}

	if failedProbe == nil && b.lastFull.IsWithin(fullReportWindow) {
		return store.ErrFull
	}
	return failedProbe
}

func (b *CircuitBreaker) all() func(yield func(*circuit) bool) {
	return func(yield func(*circuit) bool) {
		b.circuits.Range(func(_, c any) bool { return yield(c.(*circuit)) }) //nolint:errcheck,forcetypeassert // the map has only circuits
	}
}

// Close implements Store.
func (b *CircuitBreaker) Close() error {
	b.stop()
	b.probers.Wait()
	return b.store.Close()
}

// probeUntilGone probes a part of the store until the part has no projects left, or Close is called. err is the result
// of the first probe.
func (b *CircuitBreaker) probeUntilGone(c *circuit, err error) {
	for ; ; err = b.probe(c) {
		if errors.Is(err, store.ErrGone) {
			b.circuits.Delete(c.part)
			b.circuit(uuid.Nil) // keep at least one circuit, so that outages are noticed even without requests
			return
		}
		if _, split := b.store.(store.Split); split && err != nil {
			b.findParts()
		}

		pause := probeInterval
		switch {
		case storeerr.IsPermanent(err):
			pause = probeIntervalMisconfigured
		case isOutage(err):
			pause = probeIntervalDown
		}

		select {
		case <-b.ctx.Done():
			return
		case <-c.probeNow:
		case <-time.After(pause):
		}
	}
}

// findParts discovers more parts of a Split store by looking up random project IDs. Normally, parts are discovered
// through client requests. But if every known part is failing, the gateway reports itself as not ready and receives no
// requests.
func (b *CircuitBreaker) findParts() {
	const sample = 32
	for range sample {
		b.circuit(uuid.New())
	}
}

// probe pings a part of the store and opens or closes its circuit accordingly. A ping interrupted by Close has no effect.
func (b *CircuitBreaker) probe(c *circuit) error {
	ctx, cancel := context.WithTimeout(b.ctx, b.probeTimeout)
	defer cancel()

	err := c.part.Ping(ctx)
	if b.ctx.Err() == nil {
		c.probeErr.Store(&err)
		c.set(err)
	}
	return err
}
