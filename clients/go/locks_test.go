package locks

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// transport adapts a function to http.RoundTripper.
type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// to returns a transport that calls a handler.
func to(handler http.Handler) transport {
	return func(r *http.Request) (*http.Response, error) {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, r)
		return response.Result(), r.Context().Err()
	}
}

func newTestClient(f transport) *Client {
	client := New("https://gateway.example.com", "sk-key")
	client.HTTPClient = &http.Client{Transport: f}
	return client
}

func wantHeld(t *testing.T, client *Client, held bool) {
	t.Helper()
	if lock, err := client.Get(context.WithoutCancel(t.Context()), "job"); err != nil || lock.Held != held {
		t.Errorf("Get: got %+v, %v; want Held to be %v", lock, err, held)
	}
}

func TestWithLock_HoldsLockUntilCancelledWorkHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		err := client.WithLock(ctx, "job", func(ctx context.Context, _ *Lease) error {
			<-ctx.Done()
			time.Sleep(5 * time.Minute)
			wantHeld(t, client, true)
			return ctx.Err()
		})
		if !errors.Is(err, context.Canceled) || errors.Is(err, ErrLost) {
			t.Errorf("WithLock: got %v, want the work's context.Canceled and not ErrLost", err)
		}
		wantHeld(t, client, false)
	})
}

func TestWithLock_ReleasesAfterPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		defer func() {
			if recover() == nil {
				t.Error("WithLock swallowed the work's panic")
			}
			wantHeld(t, client, false)
		}()
		_ = client.WithLock(t.Context(), "job", func(context.Context, *Lease) error { panic("a bug") })
	})
}

func TestWithLock_KeepsWorkErrorWhenLockIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		err := client.WithLock(t.Context(), "job", func(ctx context.Context, lease *Lease) error {
			if err := client.Free(ctx, "job", lease.FencingToken); err != nil {
				t.Error(err)
			}
			<-ctx.Done()
			if !errors.Is(context.Cause(ctx), ErrLost) {
				t.Errorf("context cause: got %v, want ErrLost", context.Cause(ctx))
			}
			return errWork
		})
		if !errors.Is(err, ErrLost) || !errors.Is(err, errWork) {
			t.Errorf("WithLock: got %v, want both ErrLost and the work's error", err)
		}
	})
}

func TestWithLock_ReportsHolderWhenCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		lease, err := client.Acquire(t.Context(), "job", Holder("cron-2"))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 12*time.Second)
		defer cancel()
		err = client.WithLock(ctx, "job", nil)
		if _, held := errors.AsType[*HeldError](err); !held || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("WithLock: got %v, want both a HeldError and context.DeadlineExceeded", err)
		}
		if err := lease.Release(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// The gateway may have granted the lock just as the caller stopped waiting.
func TestWithLock_ReleasesWhenCancelledWhileAcquiring(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var methods []string
		client := newTestClient(func(r *http.Request) (*http.Response, error) {
			methods = append(methods, r.Method)
			<-r.Context().Done()
			return nil, r.Context().Err()
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		start := time.Now()
		if err := client.WithLock(ctx, "job", nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		if !slices.Equal(methods, []string{"POST", "DELETE"}) || time.Since(start) > 3*time.Second {
			t.Errorf("WithLock sent %v in %v, want POST and DELETE within 3s", methods, time.Since(start))
		}
	})
}

func TestOnWait_ReportsEachReasonOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		responses := []response{
			{Status: 409, Text: `{"code":"lock_held","holder":"cron-1"}`},
			{Status: 409, Text: `{"code":"lock_held","holder":"cron-1"}`},
			{Status: 409, Text: `{"code":"lock_held","holder":"cron-2"}`},
			{Status: 503, Text: `{"code":"lock_service_unavailable","error":"Try again."}`},
			{Status: 201, Text: `{"fencing_token":1}`},
			{Status: 204},
		}
		client := newTestClient(func(*http.Request) (*http.Response, error) {
			next := responses[0]
			responses = responses[1:]
			return next.http(), nil
		})
		var reasons []string
		err := client.WithLock(t.Context(), "job", func(context.Context, *Lease) error { return nil },
			OnWait(func(reason error) { reasons = append(reasons, reason.Error()) }))
		want := []string{"held by cron-1", "held by cron-2", "Try again. (503 lock_service_unavailable)"}
		if err != nil || !slices.Equal(reasons, want) {
			t.Errorf("WithLock: got wait reasons %q and error %v, want %q and no error", reasons, err, want)
		}
	})
}

func TestWithLock_RejectsNestedCallForSameLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := newTestClient(to(&FakeGateway{}))
		err := client.WithLock(t.Context(), "job", func(ctx context.Context, _ *Lease) error {
			return client.WithLock(ctx, "other", func(ctx context.Context, _ *Lease) error {
				return client.WithLock(ctx, "job", nil, Wait(time.Hour))
			})
		})
		if !errors.Is(err, ErrNested) {
			t.Errorf("nested WithLock: got %v, want ErrNested", err)
		}
	})
}

func TestOnce_ValidatesArgumentsBeforeRunningWork(t *testing.T) {
	for key, period := range map[string]time.Duration{"short": time.Second, "long": maxLeaseAge + 1, strings.Repeat("n", 124): time.Hour} {
		if _, err := newTestClient(nil).Once(t.Context(), key, period, nil); err == nil {
			t.Errorf("Once(%q, %v) succeeded, want an error", key, period)
		}
	}
}

func TestMark_KeepsStartTimeWithLongHolderName(t *testing.T) {
	run := Run{By: strings.Repeat("n", maxName), StartedAt: time.UnixMilli(1784642400123)}
	if got := markedRun(Lock{Holder: printable(run.asHolder())}); !got.StartedAt.Equal(run.StartedAt) {
		t.Errorf("markedRun: got %+v, want StartedAt %v", got, run.StartedAt)
	}
}
