package locks

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestLease_OutlivesAcquireContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		ctx, cancel := context.WithCancel(t.Context())
		lease, err := client.Acquire(ctx, "job")
		if err != nil {
			t.Fatal(err)
		}
		cancel()
		time.Sleep(5 * time.Minute)
		if lease.Context().Err() != nil || lease.Remaining() == 0 {
			t.Errorf("the lease ended after Acquire's context was canceled, want it still active: %v", context.Cause(lease.Context()))
		}
		for range 2 {
			if err := lease.Release(ctx); err != nil {
				t.Error(err)
			}
			if lease.Context().Err() == nil || lease.Remaining() != 0 {
				t.Error("the lease is still active after Release")
			}
			wantHeld(t, client, false)
		}
	})
}

// Work that resumes after the machine was suspended must see that the lease has expired before it takes another step.
func TestLease_ContextDetectsExpiryRightAfterSuspend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		var asleep atomic.Int64
		client.wallClock = func() time.Time { return time.Now().Add(time.Duration(asleep.Load())) }
		for name, ended := range map[string]func(context.Context) bool{
			"Err": func(ctx context.Context) bool { return ctx.Err() != nil },
			"Done": func(ctx context.Context) bool {
				select {
				case <-ctx.Done():
					return true
				default:
					return false
				}
			},
			"child": func(ctx context.Context) bool {
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				return ctx.Err() != nil
			},
		} {
			lease, err := client.Acquire(t.Context(), "job")
			if err != nil {
				t.Fatal(err)
			}
			if ended(lease.Context()) {
				t.Errorf("%s: the context ended early", name)
			}
			asleep.Add(int64(time.Minute))
			if !ended(lease.Context()) {
				t.Errorf("%s: the context is still active after the lease expired", name)
			}
			if err := lease.Release(t.Context()); !errors.Is(err, ErrLost) {
				t.Errorf("%s: Release returned %v, want ErrLost", name, err)
			}
		}
	})
}

// The lease can end before the response to a slow acquire arrives.
func TestAcquire_RetriesIfLeaseExpiresBeforeResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gateway, slow := to(&FakeGateway{}), true
		client := newTestClient(func(r *http.Request) (*http.Response, error) {
			defer func() {
				if slow {
					slow = false
					time.Sleep(10 * time.Second)
				}
			}()
			return gateway(r)
		})
		lease, err := client.Acquire(t.Context(), "job", TTL(5*time.Second))
		if err != nil {
			t.Fatal(err)
		}
		if lease.FencingToken != 2 || lease.Remaining() < 3*time.Second {
			t.Errorf("Acquire: got fencing token %d with %v remaining, want token 2 with at least 3s", lease.FencingToken, lease.Remaining())
		}
		if err := lease.Release(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestLease_ReportsCurrentRenewalError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gateway, down := to(&FakeGateway{}), errors.New("down")
		var outage atomic.Bool
		client := newTestClient(func(r *http.Request) (*http.Response, error) {
			if outage.Load() {
				return nil, down
			}
			return gateway(r)
		})
		lease, err := client.Acquire(t.Context(), "job")
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []error{nil, down, nil} {
			outage.Store(want != nil)
			time.Sleep(15 * time.Second)
			if err := lease.RenewalError(); !errors.Is(err, want) {
				t.Errorf("RenewalError: got %v, want %v", err, want)
			}
		}
		if err := lease.Release(t.Context()); err != nil {
			t.Error(err)
		}
	})
}
