package usage

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
)

// unqueuedFunc returns what this gateway has counted for a project since a time, but hasn't queued for writing yet.
type unqueuedFunc func(project uuid.UUID, since, now time.Time) Amount

// balanceReader keeps the balances up to date with the Storage. The package comment has its rules.
type balanceReader struct {
	config   Config
	unqueued unqueuedFunc // called with mu held

	ticked, scanDue, scanOver signal
	tried                     chan struct{} // closed after the first attempt to scan
	markTried                 func()
	stopped                   chan struct{}
	isScanned                 atomic.Bool // true once a scan has loaded all balances
	slowLoadWarning           sync.Once

	schedule scanSchedule // used only by the goroutine that scans

	// mu guards the fields of this group. It's the Meter's, so that a request's sums and its balance change in one step.
	mu         *sync.Mutex
	balances   balances
	outcomes   readOutcomes
	stale      readQueue  // balances that requests have found out of date
	awaited    readQueue  // balances that requests are waiting for
	lastRead   readNumber // number of the latest read
	writeEnded readNumber // stamp of the end of the last write of sums
}

func newBalanceReader(c Config, mu *sync.Mutex, unqueued unqueuedFunc) *balanceReader {
	br := &balanceReader{
		config: c, unqueued: unqueued, mu: mu, balances: balances{},
		ticked: newSignal(), scanDue: newSignal(), scanOver: newSignal(),
		tried: make(chan struct{}), stopped: make(chan struct{}),
		stale: readQueue{wake: newSignal()}, awaited: readQueue{wake: newSignal()},
	}
	br.markTried = sync.OnceFunc(func() { close(br.tried) })
	return br
}

// run reads until ctx ends. Each job has its own goroutine, so that a long one delays no other.
func (br *balanceReader) run(ctx context.Context) {
	defer close(br.stopped)

	var jobs sync.WaitGroup
	jobs.Go(func() { br.keepScanning(ctx) })
	jobs.Go(func() { br.refreshAfterTicks(ctx) })
	jobs.Go(func() { br.keepReading(ctx, &br.stale, stalePause) })
	jobs.Go(func() { br.keepReading(ctx, &br.awaited, 0) })
	jobs.Wait()
}

// start begins the first scan.
func (br *balanceReader) start() { br.scanDue.send() }

// refresh begins the reads that follow a tick.
func (br *balanceReader) refresh() { br.ticked.send() }

// refreshAfterTicks starts a scan after each tick, and reads the balances in use that the scan hasn't refreshed in time.
func (br *balanceReader) refreshAfterTicks(ctx context.Context) {
	for br.ticked.await(ctx) {
		br.scanOver.clear()
		br.scanDue.send()

		limited, cancel := context.WithTimeout(ctx, shortScan)
		br.scanOver.await(limited)
		cancel()

		br.readDirectly(ctx, br.projectsWhose(func(b *balance) bool { return b.wanted }), afterTick)
	}
}

// use returns a project's balance for a request, and has it refreshed in the background. The caller holds mu.
func (br *balanceReader) use(project uuid.UUID, billingDay int, now time.Time) Balance {
	b := br.balances.of(project, billingDay, now)
	if !b.wanted && now.Sub(b.read) > staleAge {
		br.stale.add(project)
	}
	b.wanted = true
	return b.Balance
}

// beginWrite notes that sums are on their way to the Storage, so that reads may lack them. The caller holds mu.
func (br *balanceReader) beginWrite() { br.writeEnded = stillWriting }

// endWrite notes that the Storage has all queued sums. The caller holds mu.
func (br *balanceReader) endWrite() {
	if br.writeEnded == stillWriting {
		br.writeEnded = br.lastRead
	}
}
