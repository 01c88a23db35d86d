package boltstore

import (
	"errors"
	"path/filepath"
	"sync/atomic"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/storage/kv"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestUsage_MonthlyBillIsExactOrFlagged(t *testing.T) {
	t.Parallel()
	usagetest.RunFaults(t, [2]usagetest.Server{faultyFile(t), faultyFile(t)}, 2)
}

func TestUsage_MonthlyBillIsExactOrFlaggedForManySeeds(t *testing.T) {
	testkit.Long(t)
	usagetest.RunFaults(t, [2]usagetest.Server{faultyFile(t), faultyFile(t)}, 20)
}

// fillable is a kvFile that can simulate a full disk.
type fillable struct {
	kvFile
	full atomic.Bool
}

func (f *fillable) Update(do func(kv.Tx)) error {
	if f.full.Load() {
		return errors.New("no space left on device")
	}
	return f.kvFile.Update(do)
}

func faultyFile(t *testing.T) usagetest.Server {
	db, err := bbolt.Open(filepath.Join(t.TempDir(), "locks.db.usage"), 0o600, &bbolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	file := &fillable{kvFile: kvFile{&historyFile{db: db}}}

	type row struct{ bucket, key, value string }
	allRows := func() (rows []row) {
		_ = db.View(func(tx *bbolt.Tx) error { // the callbacks never fail
			return tx.ForEach(func(bucket []byte, b *bbolt.Bucket) error {
				return b.ForEach(func(key, value []byte) error {
					rows = append(rows, row{string(bucket), string(key), string(value)})
					return nil
				})
			})
		})
		return rows
	}
	replaceWith := func(rows []row) {
		old := allRows()
		err := file.Update(func(tx kv.Tx) {
			for _, r := range old {
				tx.Drop(r.bucket)
			}
			for _, r := range rows {
				tx.Put(r.bucket, r.key, r.value)
			}
		})
		if err != nil {
			t.Error(err)
		}
	}

	return usagetest.Server{
		Location: usage.Location{Usage: usage.FromKV(file), Lists: lists.FromKV(file)},
		Empty:    func() { replaceWith(nil) },
		Snapshot: func() func() {
			saved := allRows()
			return func() { replaceWith(saved) }
		},
		SetFull: file.full.Store,
	}
}
