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
func (s *boltStore) AddInUse(_ context.Context, name string) error {
	return s.update(func(tx *bbolt.Tx) (changed bool, err error) {
		return true, tx.Bucket(inUseBucket).Put([]byte(name), []byte{})
	})
}
