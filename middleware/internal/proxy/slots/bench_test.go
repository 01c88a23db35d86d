package slots

import (
	"fmt"
	"testing"
	"time"
)

// BenchmarkNext measures the search for the next request when every client but the last has to be skipped.
func BenchmarkNext(b *testing.B) {
	for _, clients := range []int{1000, 20_000} {
		b.Run(fmt.Sprint(clients, " clients"), func(b *testing.B) {
			now := time.Now()
			s := New(64)
			s.common.isConfirmed = true
			s.common.widen(ages{from: time.Second, to: time.Hour}, now)
			for client := range clients {
				s.TryAcquire(address(client % 50))
				s.queueOf(address(client)).add(waiter{arrived: now.Add(-time.Minute)})
			}
			s.shares.Release(address(0))
			s.queueOf(address(clients)).add(waiter{arrived: now})

			for b.Loop() {
				s.next(now)
			}
		})
	}
}
