package batcher_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// blockingRun is a Batcher's run function that blocks until open is closed.
type blockingRun struct {
	batches []int // initial size of each batch
	open    chan struct{}
	joins   map[int64]bool // calls that may join a running batch, numbered from 1 in start order
}

func (r *blockingRun) run(calls []*batcher.Call, grow batcher.Grow) {
	r.batches = append(r.batches, len(calls))
	<-r.open
	for _, call := range append(calls, grow(func(c *batcher.Call) bool { return r.joins[c.Charge.Limit] })...) {
		call.Decision.Quota.Used = call.Charge.Limit
	}
}

// testBatcher runs a test in a synctest bubble. The start function begins a call
// and returns once the call is running or queued.
func testBatcher(t *testing.T, test func(t *testing.T, b *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error)) {
	synctest.Test(t, func(t *testing.T) {
		r := &blockingRun{open: make(chan struct{})}
		b := batcher.NewGrowing(1, r.run)
		defer b.Close()
		limit := int64(0)
		test(t, b, r, func(ctx context.Context) <-chan error {
			limit++
			charge, result := ratelimit.Charge{Limit: limit}, make(chan error, 1)
			go func() {
				d, err := b.Decide(ctx, charge, lockcore.Command{})
				if err == nil && d.Quota.Used != charge.Limit {
					err = errors.New("got the decision of another call")
				}
				result <- err
			}()
			synctest.Wait()
			return result
		})
	})
}

func TestBatcher_GroupsWaitingCalls(t *testing.T) {
	testBatcher(t, func(t *testing.T, b *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error) {
		results := []<-chan error{start(t.Context())}
		if len(r.batches) != 1 {
			t.Fatal("the first call was queued, want it to run immediately")
		}
		const waiting = 50
		for range waiting {
			results = append(results, start(t.Context()))
		}
		if got := b.Stats().Waiting; got != waiting {
			t.Errorf("%d calls are waiting, want %d", got, waiting)
		}
		close(r.open)
		for _, result := range results {
			if err := <-result; err != nil {
				t.Error(err)
			}
		}
		if len(r.batches) != 2 || r.batches[1] != waiting {
			t.Errorf("batches of %v calls, want 1 and %d", r.batches, waiting)
		}
	})
}

func TestBatcher_NeverRunsAbandonedCalls(t *testing.T) {
	testBatcher(t, func(t *testing.T, b *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error) {
		running := start(t.Context())
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := <-start(ctx); !errors.Is(err, store.ErrNotApplied) {
			t.Errorf("call abandoned in the queue: got %v, want %v", err, store.ErrNotApplied)
		}
		close(r.open)
		if err := <-running; err != nil {
			t.Error(err)
		}
		if err := <-start(t.Context()); err != nil {
			t.Error(err)
		}
		if got := b.Stats().Calls; got != 2 {
			t.Errorf("%d calls were run, want 2", got)
		}
	})
}

func TestBatcher_CancelingRunningCallReturnsErrUnknown(t *testing.T) {
	testBatcher(t, func(t *testing.T, _ *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error) {
		ctx, cancel := context.WithCancel(t.Context())
		running := start(ctx)
		cancel()
		if err := <-running; !errors.Is(err, store.ErrUnknown) {
			t.Errorf("call canceled while running: got %v, want %v", err, store.ErrUnknown)
		}
		close(r.open)
	})
}

func TestBatcher_CloseFinishesRunningCallsOnly(t *testing.T) {
	testBatcher(t, func(t *testing.T, b *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error) {
		running, queued := start(t.Context()), start(t.Context())
		go b.Close()
		if err := <-queued; !errors.Is(err, store.ErrNotApplied) {
			t.Errorf("call queued during Close: got %v, want %v", err, store.ErrNotApplied)
		}
		close(r.open)
		if err := <-running; err != nil {
			t.Errorf("call running during Close: got %v, want it to finish", err)
		}
		if err := <-start(t.Context()); !errors.Is(err, store.ErrNotApplied) {
			t.Errorf("call after Close: got %v, want %v", err, store.ErrNotApplied)
		}
	})
}

func TestBatcher_GrowsUpToTheFirstRefusedCall(t *testing.T) {
	testBatcher(t, func(t *testing.T, b *batcher.Batcher, r *blockingRun, start func(context.Context) <-chan error) {
		r.joins = map[int64]bool{2: true, 4: true}
		first, second, third, fourth := start(t.Context()), start(t.Context()), start(t.Context()), start(t.Context())
		close(r.open)
		if err := errors.Join(<-first, <-second, <-third, <-fourth); err != nil || !slices.Equal(r.batches, []int{1, 2}) || b.Stats().Calls != 4 {
			t.Errorf("got initial batch sizes %v, stats %+v, error %v; want [1 2] and 4 calls", r.batches, b.Stats(), err)
		}
	})
}
