package boltstore

import (
	"context"
	"crypto/sha256"
	"math"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// recordsPerPage is the number of records that readLatest scans per transaction.
const recordsPerPage = 1000

// readLatest implements Read for queries with Latest set. It scans from newest to oldest, one page at a time, to avoid
// loading a large file into memory. The file is append-only, so the pages still form a consistent snapshot.
func (f *registryFile) readLatest(ctx context.Context, q changes.Query, visit func(changes.Change) error) error {
	scan := latestScan{query: q, before: math.MaxInt64, seen: map[subject]struct{}{}}
	for !scan.done {
		if err := f.visitSelected(ctx, scan.nextPage, visit); err != nil {
			return err
		}
	}
	return nil
}

// latestScan tracks the progress of readLatest.
type latestScan struct {
	query  changes.Query
	before int64 // change number of the last record scanned
	seen   map[subject]struct{}
	done   bool
}

// subject identifies the project or API key that a change applies to. It's a hash, which takes a quarter as much memory
// as the IDs.
type subject [16]byte

func subjectOf(c changes.Change) subject {
	sum := sha256.Sum256(append(c.Project[:], c.KeyID...))
	return subject(sum[:])
}

func (s *latestScan) nextPage(tx *bbolt.Tx) (selected []changes.Change, err error) {
	bucket := tx.Bucket(changesBucket)
	if bucket == nil { // see selectChanges
		s.done = true
		return nil, nil
	}

	cursor := bucket.Cursor()
	step := cursor.Prev
	if k, _ := cursor.Seek(appendInts(nil, s.before)); k == nil {
		step = cursor.Last
	}

	for range recordsPerPage {
		k, v := step()
		step = cursor.Prev
		if k == nil {
			s.done = true
			break
		}

		c, err := decodeChange(k, v)
		if err != nil {
			return nil, err
		}
		s.before = c.Number
		if !isSelected(c, s.query) {
			continue
		}

		about := subjectOf(c)
		if _, hasLater := s.seen[about]; !hasLater {
			s.seen[about] = struct{}{}
			selected = append(selected, c)
		}
	}
	return selected, nil
}
