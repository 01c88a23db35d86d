package boltstore

import (
	"bytes"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// list returns a page of the locks that a project holds. It reads at most command.Limit records, counting expired ones,
// so a backlog of expired leases can't slow it down. Corrupt records are skipped.
func list(tx *bbolt.Tx, project uuid.UUID, command lockcore.Command, now time.Time) *store.Page {
	page := &store.Page{}
	prefix := leaseKey(project, command.Key)

	// Start at the first key with the prefix, or right after command.After if that comes later.
	c := tx.Bucket(leasesBucket).Cursor()
	k, v := c.Seek(prefix)
	if last := leaseKey(project, command.After); bytes.Compare(last, prefix) >= 0 {
		if k, v = c.Seek(last); bytes.Equal(k, last) {
			k, v = c.Next()
		}
	}

	for range command.Limit {
		if !bytes.HasPrefix(k, prefix) {
			page.Next = ""
			return page
		}
		page.Next = string(k[16:])
		if lease, err := decodeLease(v); err == nil {
			if found := store.Observe(lease, now); found.Held() {
				page.Locks = append(page.Locks, store.Lock{Key: page.Next, Result: found})
			}
		}
		k, v = c.Next()
	}
	return page
}
