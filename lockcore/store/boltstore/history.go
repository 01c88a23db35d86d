package boltstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
)

const (
	historySize    = 1 << 30  // default size in bytes
	recordOverhead = 32       // bytes for a record's key and bbolt's header
	diskReserve    = 64 << 20 // bytes that the history leaves free for the store file
)

// The history file has one bucket per segment. Within a bucket, the entry at segmentKey holds the segment's first and
// last timestamps and its size. All other entries are records. Several records can have the same key, so the segment's
// size at the time of writing is appended to make the bbolt key unique. All numbers are 8 bytes long.
var segmentKey = []byte("segment")

// notesBucket stores the notes under keys that start with notePrefix. An existing file may have other keys in it.
var notesBucket = []byte("notes")

const notePrefix = "note:"

// OpenHistory implements audit.Keeper. The history is stored next to the store file, with an ".audit" suffix. Usage and
// lists go in a separate file with a ".usage" suffix.
func (s *boltStore) OpenHistory(r audit.Retention) (audit.History, error) {
	return history.New(&historyFile{path: s.db.Path() + ".audit", rows: &historyFile{path: s.db.Path() + history.UsageFileSuffix}}, r), nil
}

// historyFile implements history.Storage.
type historyFile struct {
	path string
	rows *historyFile // the separate file for usage and lists (see kvFile); nil if this is that file

	mu  sync.Mutex
	db  *bbolt.DB // nil until the file has been opened
	err error     // sticky error that prevents reopening
}

// open opens the file on first use. After an error, the next call tries again, unless the file is damaged or closed.
func (f *historyFile) open() (*bbolt.DB, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.db != nil || f.err != nil {
		return f.db, f.err
	}

	// Every commit writes the list of free pages, and a map would have to be sorted first. That dominates the small
	// commits of the usage file, such as a registry change's receipt. NoFreelistSync would avoid the write, but lets a
	// damaged file crash the gateway; see savesFreelist.
	options := bbolt.Options{Timeout: time.Millisecond, FreelistType: bbolt.FreelistMapType}
	if isUsageFile := f.rows == nil; isUsageFile {
		options.FreelistType = bbolt.FreelistArrayType
	}

	err := guard(func() (err error) {
		f.db, err = bbolt.Open(f.path, 0o600, &options)
		return err
	})
	if errors.Is(err, bolterrors.ErrInvalid) {
		err = errDamaged
	}
	if errors.Is(err, errDamaged) {
		f.err = err
	}
	return f.db, err
}

// run calls do in a transaction; begin is View or Update.
func (f *historyFile) run(begin func(*bbolt.DB, func(*bbolt.Tx) error) error, do func(*bbolt.Tx) error) error {
	db, err := f.open()
	if err == nil {
		err = guard(func() error { return begin(db, do) })
	}
	if err != nil {
		return fmt.Errorf("%s: %w", f.path, err)
	}
	return nil
}

func (f *historyFile) Segments(context.Context) (segments []history.Segment, err error) {
	err = f.run((*bbolt.DB).View, func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
			if !bytes.Equal(name, notesBucket) {
				segments = append(segments, decodeSegment(string(name), b.Get(segmentKey)))
			}
			return nil
		})
	})
	return segments, err
}

func decodeSegment(name string, v []byte) history.Segment {
	return history.Segment{Name: name, First: decodeInt(v[:8]), Last: decodeInt(v[8:16]), Size: decodeInt(v[16:])}
}

func encodeInts(numbers ...int64) []byte {
	encoded, _ := binary.Append(nil, binary.BigEndian, numbers) // can't fail for []int64
	return encoded
}

// Add implements history.Storage.
func (f *historyFile) Add(_ context.Context, s history.Segment, records []history.Record) error {
	return f.run((*bbolt.DB).Update, func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists([]byte(s.Name))
		if err != nil {
			return err
		}

		// If the segment exists, extend its time range and add to its current size.
		if v := b.Get(segmentKey); v != nil {
			old := decodeSegment(s.Name, v)
			s.First = min(s.First, old.First)
			s.Last = max(s.Last, old.Last)
			s.Size = old.Size
		}

		for _, r := range records {
			s.Size += 2 * int64(recordOverhead+len(r.Value)) // twice the record's size, because bbolt's pages may be only half full
			if err := b.Put(encodeInts(r.Key, s.Size), r.Value); err != nil {
				return err
			}
		}
		return b.Put(segmentKey, encodeInts(s.First, s.Last, s.Size))
	})
}

func (f *historyFile) Read(_ context.Context, addresses []history.Address) ([][]byte, error) {
	values := make([][]byte, len(addresses))
	return values, f.run((*bbolt.DB).View, func(tx *bbolt.Tx) error {
		for i, address := range addresses {
			if b := tx.Bucket([]byte(address.Segment)); b != nil {
				_, values[i] = readRecords(b, address.Key)
			}
		}
		return nil
	})
}

// readRecords finds all records with the given key. It returns their bbolt keys and a copy of their concatenated values.
func readRecords(b *bbolt.Bucket, key int64) (stored [][]byte, joined []byte) {
	var values [][]byte
	cursor := b.Cursor()
	prefix := encodeInts(key)
	for k, v := cursor.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = cursor.Next() {
		stored = append(stored, k)
		values = append(values, v)
	}
	return stored, bytes.Join(values, nil)
}

func (f *historyFile) Merge(_ context.Context, name string, low, high int64) error {
	return f.run((*bbolt.DB).Update, func(tx *bbolt.Tx) (err error) {
		b := tx.Bucket([]byte(name))
		for key := low; key <= high && b != nil && err == nil; key++ {
			err = mergeRecords(b, key)
		}
		return err
	})
}

// mergeRecords concatenates all records with the given key into a single record.
func mergeRecords(b *bbolt.Bucket, key int64) error {
	stored, values := readRecords(b, key)
	if len(stored) < 2 {
		return nil
	}

	for _, k := range stored[1:] {
		if err := b.Delete(k); err != nil {
			return err
		}
	}
	return b.Put(stored[0], values)
}

func (f *historyFile) Remove(_ context.Context, name string) error {
	return f.run((*bbolt.DB).Update, func(tx *bbolt.Tx) error {
		if tx.Bucket([]byte(name)) == nil {
			return nil
		}
		return tx.DeleteBucket([]byte(name))
	})
}

func (f *historyFile) Notes(context.Context) (map[string]string, error) {
	notes := map[string]string{}
	return notes, f.run((*bbolt.DB).View, func(tx *bbolt.Tx) error {
		b := tx.Bucket(notesBucket)
		if b == nil {
			return nil
		}
		return b.ForEach(func(key, text []byte) error {
			if name, ok := strings.CutPrefix(string(key), notePrefix); ok {
				notes[name] = string(text)
			}
			return nil
		})
	})
}

func (f *historyFile) SetNote(_ context.Context, name, text string) error {
	return f.run((*bbolt.DB).Update, func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(notesBucket)
		if err != nil {
			return err
		}

		key := []byte(notePrefix + name)
		if text == "" {
			return b.Delete(key)
		}
		return b.Put(key, []byte(text))
	})
}

// FreeSpace implements history.Storage. It never asks the history to shrink: a bbolt file doesn't get smaller, so deleting
// events wouldn't free disk space.
func (f *historyFile) FreeSpace(context.Context) (history.FreeSpace, error) {
	space := history.FreeSpace{DefaultSize: historySize}
	err := f.run((*bbolt.DB).View, func(tx *bbolt.Tx) error {
		stats := tx.DB().Stats()

		// The history can use all free disk space except diskReserve, plus the free pages in its own file.
		space.Spare = max(0, freeDisk(f.path)-diskReserve) + int64(stats.FreePageN+stats.PendingPageN)*int64(os.Getpagesize())
		return nil
	})
	return space, err
}

// Exclusive implements history.Exclusive: bbolt locks its file.
func (*historyFile) Exclusive() {}

func (f *historyFile) Close() error {
	if f.rows != nil {
		return errors.Join(f.rows.close(), f.close())
	}
	return f.close()
}

func (f *historyFile) close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = os.ErrClosed
	if f.db == nil {
		return nil
	}
	return f.db.Close()
}
