package boltstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/ratelimit"
)

// This file saves the counters of windows longer than a minute. They're saved in the background and in a file of their
// own, so that no request waits for them, and a million callers can't slow down or bloat the file that holds the leases.
//
// The file has the store file's name plus ".counts", and is created with the first counter. It has one bucket:
//
//	counts  end of the window (8) + period (8) + scope (1) + project (16) + id (16)  → count (8)
//
// The end is in Unix seconds and the period in seconds. The scope is a ratelimit.Scope, where AsCaller stands for a
// caller's daily counter.

const (
	countsSuffix   = ".counts"
	countsInterval = 2 * time.Second // pause between saves; a crash must lose less than five seconds
	countsPerWrite = 5000            // counters per transaction, which bounds its memory
)

var (
	countsBucket     = []byte("counts")
	errCountsDamaged = errors.New("the file is damaged")
)

// countKey is a counter's key in the file.
type countKey [8 + 8 + 1 + 16 + 16]byte

func newCountKey(project, id uuid.UUID, scope ratelimit.Scope, period time.Duration, end time.Time) (key countKey) {
	b := appendInts(key[:0], end.Unix(), int64(period/time.Second))
	b = append(b, byte(scope))
	b = append(b, project[:]...)
	return countKey(append(b, id[:]...))
}

func (k countKey) end() time.Time     { return time.Unix(decodeInt(k[:]), 0) }
func (k countKey) project() uuid.UUID { return uuid.UUID(k[17:33]) }

// limit returns the counter's limit, with the counter's ID and no maximum.
func (k countKey) limit() ratelimit.Limit {
	return ratelimit.Limit{Period: time.Duration(decodeInt(k[8:])) * time.Second, Scope: ratelimit.Scope(k[16]), ID: uuid.UUID(k[33:])}
}

// countsFile holds the saved counters. It isn't safe for concurrent use.
type countsFile struct {
	path    string
	db      *bbolt.DB          // nil until the file has been opened
	pending map[countKey]int64 // the counters that earlier saves failed to write
	damage  error              // set if the file was damaged while open; nothing more is saved until a restart
}

func (f *countsFile) open() (err error) {
	if f.db == nil {
		anyFormat := func(*bbolt.Tx) error { return nil } // a new format gets a new bucket
		f.db, err = openFile(f.path, fileKind{name: "counter file", checkFormat: anyFormat, damaged: errCountsDamaged, savesFreelist: true})
	}
	return err
}

// load calls restore for each counter in the file. It deletes a damaged file, so that the next save can start afresh.
func (f *countsFile) load(restore func(countKey, int64)) error {
	if _, err := os.Stat(f.path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	switch err := f.open(); {
	case errors.Is(err, errCountsDamaged):
		return errors.Join(err, os.Remove(f.path))
	case err != nil:
		return err
	}

	return f.db.View(func(tx *bbolt.Tx) error {
		bucket := tx.Bucket(countsBucket)
		if bucket == nil {
			return nil
		}
		return bucket.ForEach(func(k, v []byte) error {
			if len(k) == len(countKey{}) && len(v) == 8 {
				restore(countKey(k), decodeInt(v))
			}
			return nil
		})
	})
}

// save writes the changed counters, along with any that an earlier call failed to write. It takes ownership of changed.
func (f *countsFile) save(changed map[countKey]int64, now time.Time) error {
	if f.damage != nil {
		return f.damage
	}

	if len(f.pending) == 0 {
		f.pending = changed
	} else {
		maps.Copy(f.pending, changed)
	}
	maps.DeleteFunc(f.pending, func(key countKey, _ int64) bool { return !now.Before(key.end()) })

	// In key order, neighbors share a transaction, so each page is written only once.
	keys := slices.SortedFunc(maps.Keys(f.pending), func(a, b countKey) int { return bytes.Compare(a[:], b[:]) })
	for part := range slices.Chunk(keys, countsPerWrite) {
		switch err := f.write(part, now); {
		case errors.Is(err, errCountsDamaged):
			return f.abandon(err)
		case err != nil:
			return err
		}
		for _, key := range part {
			delete(f.pending, key)
		}
	}
	return nil
}

// abandon deletes a damaged file and stops using it. The file stays open, because the transaction that hit the damage
// may never end, and db.Close would wait for it.
func (f *countsFile) abandon(damage error) error {
	f.db = nil
	f.pending = nil
	f.damage = errors.Join(fmt.Errorf("%w; the next start replaces it", damage), os.Remove(f.path))
	return f.damage
}

// write saves some pending counters in one transaction. It also deletes up to countsPerWrite counters whose windows have
// ended, so the file stops growing once it can hold the counters that are in memory.
func (f *countsFile) write(keys []countKey, now time.Time) error {
	if freeDisk(filepath.Dir(f.path)) < diskReserve {
		return fmt.Errorf("the disk has less than %d MiB free, which is reserved for locks", diskReserve>>20)
	}
	if err := f.open(); err != nil {
		return err
	}

	update := func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists(countsBucket)
		if err != nil {
			return err
		}
		if err := deleteEnded(bucket, now); err != nil {
			return err
		}

		for _, key := range keys {
			if err := bucket.Put(key[:], appendInts(nil, f.pending[key])); err != nil {
				return err
			}
		}
		return nil
	}
	return guardAs(errCountsDamaged, func() error { return f.db.Update(update) })
}

// deleteEnded deletes up to countsPerWrite counters whose windows have ended. They sort before all others.
func deleteEnded(bucket *bbolt.Bucket, now time.Time) error {
	firstCurrent := appendInts(nil, now.Unix()+1)

	var ended [][]byte // collected first, because deleting would make the cursor skip keys
	c := bucket.Cursor()
	for k, _ := c.First(); k != nil && bytes.Compare(k, firstCurrent) < 0 && len(ended) < countsPerWrite; k, _ = c.Next() {
		ended = append(ended, k)
	}

	for _, k := range ended {
		if err := bucket.Delete(k); err != nil {
			return err
		}
	}
	return nil
}

func (f *countsFile) close() error {
	if f.db == nil {
		return nil
	}
	return f.db.Close()
}

// loadCounts restores the saved counters. A failure only resets them, so it doesn't keep the store from serving locks.
func (s *boltStore) loadCounts() {
	now := s.clock.read()
	if err := s.counts.load(func(key countKey, count int64) { s.quotas.restore(key, count, now) }); err != nil {
		s.log.Error("can't read the saved rate limit counters, so they restart from zero", "error", err)
	}
}

// saveCounts saves the counters that have changed. It holds the store's lock only to take them.
func (s *boltStore) saveCounts() error {
	s.writing.Lock()
	changed := s.quotas.changed
	s.quotas.changed = nil
	s.writing.Unlock()

	return s.counts.save(changed, s.clock.read())
}

// saveCountsUntil saves the counters periodically, and logs the first of any series of failures.
func (s *boltStore) saveCountsUntil(ctx context.Context) {
	isFailing := false
	for wait.Sleep(ctx, countsInterval) {
		err := s.saveCounts()
		if err != nil && !isFailing {
			s.log.Error("can't save the rate limit counters, so a restart would reset them", "file", s.counts.path, "error", err)
		}
		isFailing = err != nil
	}
}
