package clientconn

import (
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// burst serves n streams concurrently and waits for them to finish.
func burst(w *workers, n int) {
	for range n {
		w.start(&Conn{})
	}
	time.Sleep(time.Millisecond)
	synctest.Wait()
}

func TestWorkers_IdleWorkersAreReusedCappedAndStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // fails if a goroutine leaks
		w := newWorkers(func(net.Conn) error {
			time.Sleep(time.Millisecond)
			return nil
		})
		wantIdle := func(when string, want int32) {
			t.Helper()
			synctest.Wait()
			if got := w.idle.Load(); got != want {
				t.Errorf("%s, %d goroutines are idle, want %d", when, got, want)
			}
		}

		burst(w, 3)
		burst(w, 3)
		wantIdle("after two bursts of three streams", 3)

		burst(w, 2*maxIdleWorkers)
		wantIdle("after a burst", maxIdleWorkers)

		time.Sleep(workerIdleTime)
		wantIdle("after a pause", 0)

		burst(w, 3)
		w.close()
		wantIdle("after close", 0)

		burst(w, 3)
		wantIdle("after streams that started after close", 0)
	})
}
