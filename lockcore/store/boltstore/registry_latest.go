package boltstore

import (
	"context"
	"crypto/sha256"
	"math"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// recordsPerPage is how many records one transaction of readLatest looks at.
const recordsPerPage = 1000

// readLatest is Read for a query with Latest. It goes from the last change to the first, a page at a time, so that a large
// file is never in memory at once. Changes are only added at the end, so the pages still show one moment of the file.
func (f *registryFile) readLatest(ctx context.Context, q changes.Query, visit func(changes.Change) error) error {
	scan := latestScan{query: q, before: math.MaxInt64, seen: map[subject]struct{}{}}
	for !scan.done {
		if err := f.visitSelected(ctx, scan.nextPage, visit); err != nil {
			return err
		}
	}
	return nil
}

// latestScan is the progress of readLatest.
type latestScan struct {
	query  changes.Query
	before int64 // number of the last record that was looked at
	seen   map[subject]struct{}
	done   bool
}

// subject identifies a project or a key. It's a hash, because that takes a quarter of the memory of the ids.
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
