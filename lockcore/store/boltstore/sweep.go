package boltstore

import (
	"bytes"
	"context"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/lockcore"
)

const (
	sweepSize      = 1000                  // records per batch
	sweepPause     = time.Second           // pause between batches
	sweepPauseBusy = 10 * time.Millisecond // pause after a batch with many expired records
)

// sweepUntil deletes expired leases, a small batch at a time. Otherwise keys that
// are used only once would fill the file.
func (s *boltStore) sweepUntil(ctx context.Context) {
	var position []byte
	for pause := sweepPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}

		next, removed, err := s.sweep(position)
		if err != nil {
			s.log.Error("can't delete expired leases; will retry", "error", err)
		}
		if err := s.saveLines(); err != nil {
			s.log.Error("can't save the lock wait queues", "error", err)
		}

		position = next
		pause = sweepPause
		if removed > sweepSize/4 {
			pause = sweepPauseBusy
		}
	}
}

// sweep deletes the expired leases in the batch that starts at position. It returns
// the position of the next batch, or nil at the end.
func (s *boltStore) sweep(position []byte) (next []byte, removed int, err error) {
	// Find the expired leases in a read-only transaction, which doesn't hold up requests.
	now := s.clock.read()
	var expired [][]byte
	var last lockcore.Lease // the most recently ended lease that can't be deleted yet
	err = s.view(func(tx *bbolt.Tx) error {
		c := tx.Bucket(leasesBucket).Cursor()
		k, v := c.Seek(position)
		for range sweepSize {
			if k == nil {
				return nil
			}
			switch lease, err := decodeLease(v); {
			case err != nil: // corrupt records are kept
			case lease.Purgeable(now):
				expired = append(expired, bytes.Clone(k))
			case !now.Before(lease.FreeAt()) && lease.FreeAt().After(last.FreeAt()):
				last = lease
			}
			k, v = c.Next()
		}
		next = bytes.Clone(k)
		return nil
	})
	if err != nil {
		return next, 0, err
	}

	// Delete the expired leases. Even if there are none, commit if a lease has ended since the last saved timestamp;
	// mustSaveEnd explains why.
	return next, len(expired), s.update(func(tx *bbolt.Tx) (changed bool, err error) {
		leases := tx.Bucket(leasesBucket)
		for _, k := range expired {
			if lease, err := decodeLease(leases.Get(k)); err != nil || !lease.Purgeable(now) {
				continue // the lock was reacquired in the meantime, or its record is corrupt
			}
			if err := leases.Delete(k); err != nil {
				return true, err
			}
			s.leaseCounts.set(uuid.UUID(k[:16]), string(k[16:]), lockcore.Lease{})
		}
		return len(expired) > 0 || s.mustSaveEnd(last, now), nil
	})
}

// view runs a read-only transaction, unless the file is known to be damaged.
func (s *boltStore) view(do func(*bbolt.Tx) error) error {
	s.writing.Lock()
	damage := s.damage
	s.writing.Unlock()
	if damage != nil {
		return damage
	}

	return guard(func() error { return s.db.View(do) })
}
