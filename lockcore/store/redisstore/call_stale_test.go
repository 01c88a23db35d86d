package redisstore

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore/store"
)

// If new connections hang, a check can end just before the batch's deadline. A retry would then time out on a healthy
// connection, and the gateway would close all the connections that it has left.
func TestCheckStale_RetriesOnlyIfEnoughTimeIsLeft(t *testing.T) {
	const timeout = 2 * time.Second
	for _, row := range []struct {
		name      string
		checkTime time.Duration
		wantRetry bool
	}{
		{name: "slow check", checkTime: timeout * 8 / 10, wantRetry: true},
		{name: "check ends just before the deadline", checkTime: timeout - time.Millisecond},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &redisStore{timeout: timeout}
				w := &watcher{recovery: &recovery{store: s}, ctx: t.Context(), checkRequests: make(chan chan error)}
				go func() {
					result := <-w.checkRequests
					time.AfterFunc(row.checkTime, func() { result <- nil })
				}()

				call := new(batcher.Call)
				stale := &attempt{Cmd: redis.NewCmdResult(nil, errStale), calls: []*batcher.Call{call}, watcher: w, failure: errStale}

				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				checkStale(ctx, []*attempt{stale})

				isRetried := len(s.retryable([]*attempt{stale})) > 0
				if isRetried != row.wantRetry || (!isRetried && !errors.Is(call.Err, store.ErrNotApplied)) {
					t.Errorf("after the check: got retry %t and error %v, want retry %t or else ErrNotApplied", isRetried, call.Err, row.wantRetry)
				}
			})
		})
	}
}
