package locks

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// lossyNetwork is a transport that delays and loses requests and responses. A request can arrive long
// after the client has stopped waiting for it.
type lossyNetwork struct{ http.Handler }

func (b lossyNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	responses := make(chan *http.Response, 1)
	go func() {
		late := r.Clone(context.WithoutCancel(r.Context()))
		late.Body = io.NopCloser(bytes.NewReader(body))
		response := httptest.NewRecorder()
		if b.deliver() {
			b.ServeHTTP(response, late)
			if b.deliver() {
				responses <- response.Result()
			}
		}
	}()
	select {
	case response := <-responses:
		return response, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// deliver sleeps for a random network delay and reports whether the message arrived.
func (lossyNetwork) deliver() bool {
	delay := rand.N(100 * time.Millisecond)
	if rand.N(4) == 0 {
		delay = rand.N(20 * time.Second)
	}
	time.Sleep(delay)
	return rand.N(10) > 0
}

// Workers share a lock for two hours, over a bad network and with wall clocks that run slow.
func TestWithLock_LetsOneWorkerRunAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
		defer cancel()
		gateway, start := &FakeGateway{}, time.Now()
		var (
			workers      sync.WaitGroup
			running      atomic.Bool
			lastToken    int64
			runs, losses atomic.Int64
		)
		work := func(ctx context.Context, lease *Lease) error {
			if !running.CompareAndSwap(false, true) {
				t.Error("two workers are running at the same time")
			}
			if lease.FencingToken <= lastToken {
				t.Errorf("got fencing token %d after %d, want a higher one", lease.FencingToken, lastToken)
			}
			lastToken = lease.FencingToken
			runs.Add(1)
			sleep(ctx, rand.N(2*time.Minute))
			running.Store(false)
			return ctx.Err()
		}
		for range 3 {
			client := New("http://gateway.example.com", "sk-key")
			client.HTTPClient = &http.Client{Transport: lossyNetwork{gateway}}
			client.wallClock = func() time.Time { return start.Add(time.Since(start) / 2) }
			workers.Go(func() {
				for ctx.Err() == nil {
					if err := client.WithLock(ctx, "job", work, TTL(20*time.Second)); errors.Is(err, ErrLost) {
						losses.Add(1)
					}
				}
			})
		}
		workers.Wait()
		time.Sleep(2 * time.Minute) // let in-flight requests finish
		t.Logf("%d runs, %d of them lost the lock", runs.Load(), losses.Load())
		if runs.Load() < 20 {
			t.Errorf("the workers ran only %d times, want at least 20", runs.Load())
		}
	})
}
