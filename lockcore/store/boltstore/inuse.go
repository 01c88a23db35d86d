package boltstore

import (
	"context"

	"go.etcd.io/bbolt"
)

// InUse implements inuse.Record.
func (s *boltStore) InUse(context.Context) (names []string, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		return tx.Bucket(inUseBucket).ForEach(func(name, _ []byte) error {
			names = append(names, string(name))
			return nil
		})
	})
	return names, err
}

// AddInUse implements inuse.Record.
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

// RemoveInUse implements inuse.Record.
func (s *boltStore) RemoveInUse(_ context.Context, names ...string) error {
	return s.update(func(tx *bbolt.Tx) (changed bool, err error) {
		for _, name := range names {
			if err := tx.Bucket(inUseBucket).Delete([]byte(name)); err != nil {
				return false, err
			}
		}
		return true, nil
	})
}
