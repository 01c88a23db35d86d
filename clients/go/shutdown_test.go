package locks

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// inBackground runs f until it blocks, and returns a channel for its result.
func inBackground(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	synctest.Wait()
	return result
}

func shutDownWithin(client *Client, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return client.Shutdown(ctx)
}

// workFor returns work that takes d unless it's canceled.
func workFor(d time.Duration) func(context.Context, *Lease) error {
	return func(ctx context.Context, _ *Lease) error {
		sleep(ctx, d)
		return context.Cause(ctx)
	}
}

func TestShutdown_LetsJobFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gateway := &FakeGateway{}
		client, other := newTestClient(to(gateway)), newTestClient(to(gateway))
		job := inBackground(func() error {
			_, err := client.Once(t.Context(), "job", time.Hour, workFor(2*time.Minute))
			return err
		})

		if err := shutDownWithin(client, time.Hour); err != nil {
			t.Errorf("Shutdown: got %v, want nil", err)
		}
		wantHeld(t, other, false)
		if run, err := other.Once(t.Context(), "job", time.Hour, workFor(0)); err != nil || run.Ran {
			t.Errorf("the job on another worker: got %+v and %v, want it skipped", run, err)
		}
		if err := <-job; err != nil {
			t.Errorf("the job: got %v, want nil", err)
		}
	})
}

func TestShutdown_EndsWaitsAndRefusesNewCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gateway := &FakeGateway{}
		client := newTestClient(to(gateway))
		if _, err := newTestClient(to(gateway)).AcquireDetached(t.Context(), "job", TTL(time.Hour)); err != nil {
			t.Fatal(err)
		}
		waiter := inBackground(func() error { return client.WithLock(t.Context(), "job", workFor(0)) })

		duplicate := *client
		if err := shutDownWithin(&duplicate, time.Minute); err != nil {
			t.Errorf("Shutdown: got %v, want nil", err)
		}
		if err := <-waiter; !errors.Is(err, ErrClosed) {
			t.Errorf("the waiter: got %v, want ErrClosed", err)
		}
		if err := client.WithLock(t.Context(), "free", workFor(0)); !errors.Is(err, ErrClosed) {
			t.Errorf("a new call: got %v, want ErrClosed", err)
		}
		if err := shutDownWithin(client, 0); err != nil {
			t.Errorf("a second Shutdown: got %v, want nil", err)
		}
	})
}

func TestShutdown_AdmitsOnlyNestedCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gateway := &FakeGateway{}
		client := newTestClient(to(gateway))
		if _, err := newTestClient(to(gateway)).AcquireDetached(t.Context(), "busy", TTL(time.Minute)); err != nil {
			t.Fatal(err)
		}
		outer := inBackground(func() error {
			return client.WithLock(t.Context(), "job", func(ctx context.Context, _ *Lease) error {
				return errors.Join(client.WithLock(ctx, "busy", workFor(0)), client.WithLock(ctx, "free", workFor(0)))
			})
		})

		stopped := inBackground(func() error { return shutDownWithin(client, time.Hour) })
		if err := client.WithLock(t.Context(), "free", workFor(0)); !errors.Is(err, ErrClosed) {
			t.Errorf("a call that isn't nested: got %v, want ErrClosed", err)
		}
		if err := errors.Join(<-outer, <-stopped); err != nil {
			t.Errorf("nested calls during Shutdown: got %v, want nil", err)
		}
	})
}

func TestShutdown_CancelsOverdueWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		work := inBackground(func() error { return client.WithLock(t.Context(), "job", workFor(time.Hour)) })

		err := shutDownWithin(client, time.Minute)
		if !errors.Is(err, context.DeadlineExceeded) || strings.Contains(err.Error(), "not released") {
			t.Errorf("Shutdown: got %v, want a timeout with every lock released", err)
		}
		wantHeld(t, client, false)
		if err := <-work; !errors.Is(err, ErrClosed) {
			t.Errorf("the work's context: got the cause %v, want ErrClosed", err)
		}
	})
}

func TestShutdown_KeepsLockOfRunningWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		work := inBackground(func() error {
			return client.WithLock(t.Context(), "job", func(context.Context, *Lease) error {
				time.Sleep(time.Hour)
				return nil
			})
		})

		err := shutDownWithin(client, time.Minute)
		if err == nil || !strings.HasSuffix(err.Error(), "still running: job") {
			t.Errorf("Shutdown: got %v, want an error that names the lock", err)
		}
		time.Sleep(30 * time.Minute)
		wantHeld(t, client, true)

		if err := <-work; err != nil {
			t.Errorf("the work: got %v, want nil", err)
		}
		wantHeld(t, client, false)
	})
}

func TestShutdown_IgnoresDetachedAndLostLeases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		if _, err := client.AcquireDetached(t.Context(), "job", TTL(time.Hour)); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Acquire(t.Context(), "lost", WorkTimeout(time.Minute)); err != nil {
			t.Fatal(err)
		}

		if err := shutDownWithin(client, 10*time.Minute); err != nil {
			t.Errorf("Shutdown: got %v, want nil", err)
		}
		wantHeld(t, client, true)
	})
}

// A gateway in the same process returns ErrClosed from its transport.
func TestErrClosed_FromTransportIsFinal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		requests := 0
		client := newTestClient(func(*http.Request) (*http.Response, error) {
			if requests++; requests > 1 {
				return nil, ErrClosed
			}
			return response{Status: http.StatusConflict, Text: `{"code":"lock_held"}`}.http(), nil
		})

		err := client.WithLock(t.Context(), "job", workFor(0), Wait(time.Minute))
		if !errors.Is(err, ErrClosed) || requests != 3 {
			t.Errorf("got %v after %d requests, want ErrClosed after an attempt, a wait and a release", err, requests)
		}
	})
}

func TestLeaseFrom_ReturnsInnermostLeaseUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		var kept context.Context
		err := client.WithLock(t.Context(), "outer", func(ctx context.Context, _ *Lease) error {
			return client.WithLock(ctx, "inner", func(ctx context.Context, inner *Lease) error {
				kept = context.WithoutCancel(ctx)
				if LeaseFrom(kept) != inner {
					t.Error("LeaseFrom didn't return the inner lease")
				}
				return nil
			})
		})
		if err != nil || LeaseFrom(kept) != nil || LeaseFrom(t.Context()) != nil {
			t.Errorf("after the release: got the error %v or a lease, want neither", err)
		}
	})
}
