package boltstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
)

// Export implements backend.Backend.
func (s *boltStore) Export(context.Context) (backend.Snapshot, error) {
	all := backend.NewSnapshot()
	now := s.clock.read()

	addFence := func(id backend.LockID, record []byte) (err error) {
		all.Fences[id.Project], err = decodeFence(record)
		return err
	}
	addLease := func(id backend.LockID, record []byte) error {
		lease, err := decodeLease(record)
		if store.Observe(lease, now).Held() {
			all.Leases[id] = lease
		}
		return err
	}

	return all, s.view(func(tx *bbolt.Tx) error {
		return errors.Join(readAll(tx.Bucket(fencesBucket), addFence), readAll(tx.Bucket(leasesBucket), addLease))
	})
}

// readAll calls decode for each record, skipping probe projects. Errors from decode are wrapped in store.ErrCorrupt.
func readAll(bucket *bbolt.Bucket, decode func(id backend.LockID, record []byte) error) error {
	return bucket.ForEach(func(k, v []byte) error {
		if len(k) < 16 || store.IsProbe(uuid.UUID(k[:16])) {
			return nil
		}
		id := backend.LockID{Project: uuid.UUID(k[:16]), Key: string(k[16:])}
		if err := decode(id, v); err != nil {
			return fmt.Errorf("%w: project %s, key %q: %w", store.ErrCorrupt, id.Project, id.Key, err)
		}
		return nil
	})
}

// Import implements backend.Backend.
func (s *boltStore) Import(_ context.Context, part backend.Snapshot) error {
	return s.update(func(tx *bbolt.Tx) (changed bool, err error) {
		merged, err := s.merge(tx, part)
		if err != nil {
			return false, err
		}

		for project, last := range merged.Fences {
			if err := tx.Bucket(fencesBucket).Put(project[:], appendInts(nil, last)); err != nil {
				return false, err
			}
		}
		for id, lease := range merged.Leases {
			if err := tx.Bucket(leasesBucket).Put(leaseKey(id.Project, id.Key), encodeLease(lease)); err != nil {
				return false, err
			}
		}

		// Update the in-memory counts last, because a rollback wouldn't undo this step.
		for id, lease := range merged.Leases {
			s.leaseCounts.set(id.Project, id.Key, lease)
		}
		return true, nil
	})
}

// merge returns the records that an import has to write.
func (s *boltStore) merge(tx *bbolt.Tx, part backend.Snapshot) (backend.Snapshot, error) {
	merged := backend.NewSnapshot()
	now := s.clock.read()

	for project, last := range part.Fences {
		current, err := decodeFence(tx.Bucket(fencesBucket).Get(project[:]))
		if err != nil {
			return merged, fmt.Errorf("%w: project %s: %w", store.ErrCorrupt, project, err)
		}
		merged.Fences[project] = max(current, last)
	}

	for id, lease := range part.Leases {
		current, err := load(tx, id.Project, []string{id.Key})
		if err == nil {
			merged.Leases[id], err = backend.MergeLease(current.Leases[0], lease, now)
		}
		if err != nil {
			return merged, fmt.Errorf("project %s, key %q: %w", id.Project, id.Key, err)
		}
	}
	return merged, nil
}
