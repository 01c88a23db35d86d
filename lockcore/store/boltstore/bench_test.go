package boltstore

import (
	"encoding/binary"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/testkit/storebench"
)

func BenchmarkList(b *testing.B) {
	s, err := openPath(filepath.Join(b.TempDir(), "locks.db"), ignore)
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // a benchmark
	s.db.NoSync = true
	storebench.List(b, s)
}

// BenchmarkFreeAll should take about the same time per lease at both sizes.
func BenchmarkFreeAll(b *testing.B) {
	for _, leases := range []int{10_000, 100_000} {
		b.Run(strconv.Itoa(leases), func(b *testing.B) {
			s, err := openPath(filepath.Join(b.TempDir(), "locks.db"), ignore)
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close() //nolint:errcheck // a benchmark
			s.db.NoSync = true

			project := uuid.New()
			for b.Loop() {
				b.StopTimer()
				importLeases(b, s, project, leases)
				b.StartTimer()

				if _, err := s.FreeAll(b.Context(), project); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*leases), "ns/lease")
		})
	}
}

// BenchmarkDecide compares the store with plain bbolt commits of the same number of
// records. Results are comparable only within a single run.
func BenchmarkDecide(b *testing.B) {
	b.Run("store at 64 callers", func(b *testing.B) {
		s, err := openPath(filepath.Join(b.TempDir(), "locks.db"), ignore)
		if err != nil {
			b.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // a benchmark
		storebench.Acquire(b, s)
	})
	b.Run("plain commits", func(b *testing.B) {
		s, err := openPath(filepath.Join(b.TempDir(), "locks.db"), ignore)
		if err != nil {
			b.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // a benchmark
		puts := make(chan put, storebench.Concurrency)
		defer close(puts)
		go commitPuts(s.db, puts)
		var next atomic.Uint64
		storebench.Callers(b, func() error {
			p := put{key: next.Add(1) % 10_000, done: make(chan error)}
			puts <- p
			return <-p.done
		})
	})
}

type put struct {
	key  uint64
	done chan error
}

func commitPuts(db *bbolt.DB, puts <-chan put) {
	value := make([]byte, leaseSize)
	for first := range puts {
		batch := []put{first}
		for more := true; more; {
			select {
			case p := <-puts:
				batch = append(batch, p)
			default:
				more = false
			}
		}
		err := db.Update(func(tx *bbolt.Tx) error {
			for _, p := range batch {
				if err := tx.Bucket(leasesBucket).Put(binary.BigEndian.AppendUint64(nil, p.key), value); err != nil {
					return err
				}
			}
			return nil
		})
		for _, p := range batch {
			p.done <- err
		}
	}
}
