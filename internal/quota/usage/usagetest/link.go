package usagetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// outside is a helper that runs functions outside of a synctest bubble, so that code in the bubble can use real
// servers. The bubble's clock stands still during such a call.
type outside struct {
	mu    sync.Mutex
	calls chan func()
	done  chan struct{}
}

func startOutside() (o *outside, stop func()) {
	o = &outside{calls: make(chan func()), done: make(chan struct{})}
	go func() {
		for call := range o.calls {
			func() {
				defer func() { o.done <- struct{}{} }() // deferred, because call may end the goroutine with t.Fatal
				call()
			}()
		}
	}()
	return o, func() { close(o.calls) }
}

func (o *outside) run(call func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.calls <- call
	<-o.done
}

var errCut = errors.New("the link to the store is cut")

// link is a gateway's connection to a server, with fault injection. It implements usage.Storage and the parts of
// lists.Storage that the usage package needs.
type link struct {
	lists.Storage

	outside *outside
	to      usage.Location
	cut     atomic.Bool
	lossy   atomic.Bool // every third reply to a write is lost
	writes  atomic.Int64
	reads   atomic.Int64 // number of Read calls, which excludes change log reads

	latency  time.Duration // one-way delay
	skipsLog bool          // true to neither write nor read the change log, like a store copy
}

func (l *link) location() usage.Location { return usage.Location{Usage: l, Lists: l} }

// storage returns the link as a usage.Storage. The result is also a usage.ChangeLog if the server is one, unless skipsLog is set.
func (l *link) storage() usage.Storage {
	if log, ok := l.to.Usage.(usage.ChangeLog); ok && !l.skipsLog {
		return linkWithLog{l, log}
	}
	return l
}

type linkWithLog struct {
	*link
	log usage.ChangeLog
}

func (l linkWithLog) Changes(_ context.Context, day usage.Period, since usage.Cursor) (usage.Changes, error) {
	return call(l.link, func(ctx context.Context) (usage.Changes, error) { return l.log.Changes(ctx, day, since) })
}

func call[T any](l *link, do func(context.Context) (T, error)) (result T, err error) {
	if l.cut.Load() {
		return result, errCut
	}

	time.Sleep(l.latency)
	l.outside.run(func() { result, err = do(context.Background()) })
	time.Sleep(l.latency)
	return result, err
}

func write[T any](l *link, do func(context.Context) (T, error)) (T, error) {
	result, err := call(l, do)
	if l.lossy.Load() && l.writes.Add(1)%3 == 0 {
		var none T
		return none, errCut
	}
	return result, err
}

func (l *link) Add(_ context.Context, b usage.Batch) (int64, error) {
	b.IsLogged = b.IsLogged && !l.skipsLog
	return write(l, func(ctx context.Context) (int64, error) { return l.to.Usage.Add(ctx, b) })
}

func (l *link) Periods(context.Context) ([]usage.Summary, error) { return call(l, l.to.Usage.Periods) }

func (l *link) Read(_ context.Context, s usage.Selection, visit func(usage.Period, usage.Entry)) error {
	l.reads.Add(1)
	s.OnPage = nil // the callback uses the bubble's timers, so it can't run outside
	_, err := call(l, func(ctx context.Context) (any, error) { return nil, l.to.Usage.Read(ctx, s, visit) })
	return err
}

func (l *link) Compact(_ context.Context, hour usage.Period) error {
	_, err := write(l, func(ctx context.Context) (any, error) { return nil, l.to.Usage.Compact(ctx, hour) })
	return err
}

func (l *link) Remove(_ context.Context, p usage.Period) error {
	_, err := write(l, func(ctx context.Context) (any, error) { return nil, l.to.Usage.Remove(ctx, p) })
	return err
}

func (l *link) TermsMonths(context.Context) ([]usage.Period, error) {
	return call(l, l.to.Usage.TermsMonths)
}

func (l *link) ReadTerms(_ context.Context, month usage.Period) (map[string]string, error) {
	return call(l, func(ctx context.Context) (map[string]string, error) { return l.to.Usage.ReadTerms(ctx, month) })
}

func (l *link) SwapTerms(_ context.Context, month usage.Period, changes []usage.TermsChange) (int, error) {
	return write(l, func(ctx context.Context) (int, error) { return l.to.Usage.SwapTerms(ctx, month, changes) })
}

func (l *link) Rows(_ context.Context, list, group string) ([]lists.Row, error) {
	return call(l, func(ctx context.Context) ([]lists.Row, error) { return l.to.Lists.Rows(ctx, list, group) })
}

func (l *link) Get(_ context.Context, list string, keys []lists.Key) ([][]byte, error) {
	return call(l, func(ctx context.Context) ([][]byte, error) { return l.to.Lists.Get(ctx, list, keys) })
}

func (l *link) Swap(_ context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	return write(l, func(ctx context.Context) ([]lists.Outcome, error) {
		return l.to.Lists.Swap(ctx, list, perGroup, changes)
	})
}
