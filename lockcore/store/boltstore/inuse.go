package boltstore

import (
	"context"
	"errors"
	"os"

	"go.etcd.io/bbolt"
)

// InUse implements nameset.Storage.
func (s *boltStore) InUse(context.Context) (names []string, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		names = inUse(tx)
		return nil
	})
	return names, err
}

// ReadInUse returns the names that a store file has recorded, without creating or changing the file. It's exported only
// for the gateway's commands.
func ReadInUse(path string) (names []string, err error) {
	if _, err := os.Stat(path); err != nil {
		return nil, err
	}
	db, err := openFile(path, fileKind{name: "store file", checkFormat: checkFormat, damaged: errDamaged, readOnly: true})
	if err != nil {
		return nil, err
	}

	err = db.View(func(tx *bbolt.Tx) error {
		names = inUse(tx)
		return nil
	})
	return names, errors.Join(err, db.Close())
}

func inUse(tx *bbolt.Tx) (names []string) {
	bucket := tx.Bucket(inUseBucket)
	if bucket == nil { // the file was last written by 0.27.0 or earlier
		return nil
	}

	cursor := bucket.Cursor()
	for name, _ := cursor.First(); name != nil; name, _ = cursor.Next() {
		names = append(names, string(name))
	}
	return names
}

// AddInUse implements nameset.Storage.
func (s *boltStore) AddInUse(_ context.Context, names ...string) error {
	return s.update(func(tx *bbolt.Tx) (changed bool, err error) {
		for _, name := range names {
			if err := tx.Bucket(inUseBucket).Put([]byte(name), []byte{}); err != nil {
				return false, err
			}
		}
		return true, nil
	})
}
