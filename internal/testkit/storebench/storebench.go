// Package storebench holds the benchmarks that all stores share.
package storebench

import (
	"context"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Store benchmark parameters.
const (
	Concurrency = 64
	Limit       = 1_000_000_000
)

// Acquire measures acquires by 64 concurrent callers cycling through 10,000 locks.
func Acquire(b *testing.B, s store.Store) {
	charge := ratelimit.Charge{Project: uuid.New(), Limit: Limit}
	var next atomic.Int64
	Callers(b, func() error {
		key := strconv.FormatInt(next.Add(1)%10_000, 10)
		_, err := s.Decide(context.Background(), charge,
			lockcore.Command{Op: lockcore.Acquire, Key: key, Owner: locktest.Me, TTL: time.Minute})
		return err
	})
}

// Callers runs the given function from 64 goroutines and reports operations per second.
func Callers(b *testing.B, do func() error) {
	b.ReportAllocs()
	b.SetParallelism(Concurrency / runtime.GOMAXPROCS(0))
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if err := do(); err != nil {
				b.Error(err)
				return
			}
		}
	})
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ops/s")
}

// List measures listing one page of locks, in projects with 10 and 100,000 locks.
func List(b *testing.B, s store.Store) {
	for _, locks := range []int{10, 100_000} {
		charge := ratelimit.Charge{Project: uuid.New(), Limit: Limit}
		decide := func(command lockcore.Command) store.Decision {
			d, err := s.Decide(context.Background(), charge, command)
			if err != nil {
				b.Fatal(err)
			}
			return d
		}

		var fillers sync.WaitGroup
		for first := range 512 {
			fillers.Go(func() {
				for i := first; i < locks; i += 512 {
					decide(lockcore.Command{Op: lockcore.Acquire, Key: strconv.Itoa(i), Owner: locktest.Me, TTL: time.Hour})
				}
			})
		}
		fillers.Wait()

		b.Run(strconv.Itoa(locks)+" locks", func(b *testing.B) {
			for b.Loop() {
				if page := decide(lockcore.Command{Op: lockcore.List, Limit: 10}).Page; len(page.Locks) != 10 {
					b.Fatalf("%d locks", len(page.Locks))
				}
			}
		})
	}
}
