package boltstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"slices"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/registry/changes"
)

var _ changes.Storage = (*registryFile)(nil)

// registryFile implements changes.Storage.
type registryFile struct {
	path     string
	db       *bbolt.DB // nil if a missing file was opened read-only
	identity *fileIdentity
	index    projectIndex
}

// OpenRegistry opens the registry file at path for use as gateway.Config.Registry, creating the file and its directory
// if necessary. It fails immediately if the file is corrupt, isn't a registry, has a newer format, or is in use by
// another process. If readOnly is set, nothing is ever written, and a missing file is treated as an empty registry.
func OpenRegistry(path string, readOnly bool) (io.Closer, error) {
	if readOnly && isMissing(path) {
		return &registryFile{path: path}, nil
	}

	if err := createParentDir("registry file", path); err != nil {
		return nil, err
	}
	db, err := openFile(path, fileKind{name: "registry file", checkFormat: checkRegistryFormat, damaged: errRegistryDamaged, readOnly: readOnly})
	if err != nil {
		return nil, err
	}

	if !readOnly {
		if err := guardRegistry(func() error { return db.Update(prepareRegistry) }); err != nil {
			return nil, errors.Join(fmt.Errorf("preparing registry file %s: %w", path, err), db.Close())
		}
	}

	identity, err := identify(db)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("opening registry file %s: %w", path, err), db.Close())
	}
	return &registryFile{path: path, db: db, identity: identity}, nil
}

// isMissing reports whether a file doesn't exist or is empty.
func isMissing(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return !info.IsDir() && info.Size() == 0
}

// Read implements changes.Storage.
func (f *registryFile) Read(ctx context.Context, q changes.Query, visit func(changes.Change) error) error {
	switch {
	case f.db == nil:
		return ctx.Err()
	case q.Latest:
		return f.readLatest(ctx, q, visit)
	}
	return f.visitSelected(ctx, func(tx *bbolt.Tx) ([]changes.Change, error) { return f.selectChanges(tx, q) }, visit)
}

// visitSelected runs the selection function in a transaction, and calls visit for each result only after the
// transaction has ended. A slow visit inside the transaction would block any commit that grows the file. That commit
// would in turn block all other reads.
func (f *registryFile) visitSelected(ctx context.Context, selection func(*bbolt.Tx) ([]changes.Change, error), visit func(changes.Change) error) error {
	var selected []changes.Change
	err := guardRegistry(func() error {
		if err := f.identity.check(f.db); err != nil {
			return err
		}
		return f.db.View(func(tx *bbolt.Tx) (err error) {
			selected, err = selection(tx)
			return err
		})
	})
	if err != nil {
		return fmt.Errorf("reading registry file %s: %w", f.path, err)
	}
	if err := ctx.Err(); err != nil {
		return err
	}

	for _, c := range selected {
		if err := visit(c); err != nil {
			return err
		}
	}
	return nil
}

// selectChanges returns the changes that match q, which must not have Latest set.
func (f *registryFile) selectChanges(tx *bbolt.Tx, q changes.Query) (selected []changes.Change, err error) {
	bucket := tx.Bucket(changesBucket)
	if bucket == nil {
		return nil, nil // the file was never initialized, and opening it read-only doesn't create the buckets
	}

	if err := requireChange(bucket, q.Needs); err != nil {
		return nil, err
	}
	if len(q.Numbers) > 0 {
		return changesWithNumbers(bucket, q.Numbers)
	}

	records := recordsFrom(bucket, q.From)
	if q.Project != uuid.Nil {
		numbers, err := f.index.numbersOf(bucket, q.Project, q.From)
		if err != nil {
			return nil, err
		}
		records = recordsWithNumbers(bucket, numbers)
	}

	for k, v := range records {
		c, err := decodeChange(k, v)
		if err != nil {
			return nil, err
		}
		if !isSelected(c, q) {
			continue
		}
		if selected = append(selected, c); len(selected) == q.Limit {
			break
		}
	}
	return selected, nil
}

// recordsFrom iterates over the keys and records of the changes, starting at a number.
func recordsFrom(bucket *bbolt.Bucket, from int64) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, record []byte) bool) {
		cursor := bucket.Cursor()
		key, record := cursor.Seek(appendInts(nil, max(from, 0)))
		for key != nil && yield(key, record) {
			key, record = cursor.Next()
		}
	}
}

// recordsWithNumbers is like recordsFrom, but for the given numbers. It skips those that the bucket doesn't have.
func recordsWithNumbers(bucket *bbolt.Bucket, numbers []int64) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, record []byte) bool) {
		for _, number := range numbers {
			key := appendInts(nil, number)
			if record := bucket.Get(key); record != nil && !yield(key, record) {
				return
			}
		}
	}
}

// requireChange returns changes.ErrMissingChange unless the bucket contains the given change. It returns nil for the
// zero Position.
func requireChange(bucket *bbolt.Bucket, needed changes.Position) error {
	if needed.Number == 0 {
		return nil
	}

	found, err := changesWithNumbers(bucket, []int64{needed.Number})
	if err == nil && (len(found) == 0 || found[0].Position != needed) {
		return changes.ErrMissingChange
	}
	return err
}

// isSelected reports whether a change meets the conditions of a query.
func isSelected(c changes.Change, q changes.Query) bool {
	ofOtherProject := q.Project != uuid.Nil && c.Project != q.Project
	unwantedKey := q.NoKeys && c.KeyID != ""
	return c.Number >= q.From && !ofOtherProject && !unwantedKey
}

func changesWithNumbers(bucket *bbolt.Bucket, numbers []int64) (selected []changes.Change, err error) {
	for key, record := range recordsWithNumbers(bucket, slices.Compact(slices.Sorted(slices.Values(numbers)))) {
		c, err := decodeChange(key, record)
		if err != nil {
			return nil, err
		}
		selected = append(selected, c)
	}
	return selected, nil
}

// Append implements changes.Storage. Each commit waits for the disk, even if it adds nothing.
func (f *registryFile) Append(ctx context.Context, last changes.Position, added []changes.Change) error {
	if f.db == nil {
		return fmt.Errorf("%w: the registry was opened read-only", changes.ErrNotApplied)
	}

	mayBeStored := false
	err := guardRegistry(func() error {
		if err := f.identity.check(f.db); err != nil {
			return err
		}
		return f.db.Update(func(tx *bbolt.Tx) error {
			if err := putChanges(tx.Bucket(changesBucket), last, added); err != nil {
				return err
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			mayBeStored = true
			return nil
		})
	})
	if err == nil {
		err = f.identity.check(f.db) // the file may have been replaced during the commit
	}

	switch {
	case err == nil, errors.Is(err, changes.ErrBehind):
		return err
	case mayBeStored:
		return fmt.Errorf("writing registry file %s: %w", f.path, err)
	}
	return fmt.Errorf("%w: registry file %s: %w", changes.ErrNotApplied, f.path, err)
}

// putChanges appends changes to the bucket. It returns changes.ErrBehind unless last is the bucket's latest change.
func putChanges(bucket *bbolt.Bucket, last changes.Position, added []changes.Change) (err error) {
	var found changes.Change
	if k, v := bucket.Cursor().Last(); k != nil {
		if found, err = decodeChange(k, v); err != nil {
			return err
		}
	}
	if err := changes.CheckLast(last, found.Position); err != nil {
		return err
	}

	bucket.FillPercent = 1 // the bucket is append-only
	for _, c := range added {
		if err := bucket.Put(appendInts(nil, c.Number), encodeChange(c)); err != nil {
			return err
		}
	}
	return nil
}

// Reconnect implements changes.Storage. A file has no connections.
func (f *registryFile) Reconnect(changes.Connections) {}

// Close implements changes.Storage.
func (f *registryFile) Close() error {
	if f.db == nil {
		return nil
	}
	return f.db.Close()
}
