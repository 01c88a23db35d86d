package boltstore

import (
	"encoding/binary"
	"path/filepath"
	"sync/atomic"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/lockcore/store/storetest"
)

func BenchmarkList(b *testing.B) {
	s, err := Open(filepath.Join(b.TempDir(), "locks.db"), ignore)
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // a benchmark
	s.db.NoSync = true
	storetest.BenchList(b, s)
}

// BenchmarkDecide compares the store with plain bbolt commits of the same number of
// records. Results are comparable only within a single run.
func BenchmarkDecide(b *testing.B) {
	b.Run("store at 64 callers", func(b *testing.B) {
		s, err := Open(filepath.Join(b.TempDir(), "locks.db"), ignore)
		if err != nil {
			b.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // a benchmark
		storetest.Bench(b, s)
	})
	b.Run("plain commits", func(b *testing.B) {
		s, err := Open(filepath.Join(b.TempDir(), "locks.db"), ignore)
		if err != nil {
			b.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // a benchmark
		puts := make(chan put, storetest.BenchCallers)
		defer close(puts)
		go commitPuts(s.db, puts)
		var next atomic.Uint64
		storetest.Callers(b, func() error {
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
