package traffic

import (
	"crypto/sha256"
	"encoding/binary"
	"hash/maphash"
	"sync"
	"time"

	"github.com/google/uuid"
)

// A refused credential can't say whose it is: anyone can write a project's id into a token, and the gateway may have
// lost the secret that would tell the difference. But only the customer has a credential that was admitted before. So a
// Watch remembers 64 bits of the SHA-256 of a few credentials of each project.
const (
	credentialsPerProject = 8
	credentialAge         = 48 * time.Hour // how long a credential is remembered after its last use

	// A credential isn't replaced this soon after its last use. Otherwise a project with many users would replace one
	// with each request.
	protectedSeconds = 60

	// A use counts as a change once in this time, so that the saved times don't grow old.
	refreshSeconds = 3600
)

// credential is a remembered credential. The zero value is an empty place.
type credential struct {
	hash     uint64
	quick    uint64 // a cheaper hash, which only this process can compute; 0 until the credential is used here
	used     int64  // Unix time of its last use
	isPublic bool
}

func hashOf(credential []byte) uint64 {
	sum := sha256.Sum256(credential)
	return binary.BigEndian.Uint64(sum[:])
}

// owners has the projects of the remembered credentials, apart from the public ones. Its lock comes after a shard's.
type owners struct {
	mu     sync.RWMutex
	byHash map[uint64]uuid.UUID
}

// Owner returns the project of a credential that was admitted before, or the nil UUID. An anon key has no owner,
// because anyone can send it.
func (w *Watch) Owner(credential []byte) uuid.UUID {
	hash := hashOf(credential)

	o := &w.customers.owners
	o.mu.RLock()
	defer o.mu.RUnlock()
	return o.byHash[hash]
}

// noteAdmitted remembers the credential of a request. The caller holds the lock of the customer's shard.
func (cs *customers) noteAdmitted(c *customer, r *Request) {
	now := cs.now.Load()
	quick := maphash.Bytes(cs.seed, r.Credential)
	for i := range c.credentials {
		if known := &c.credentials[i]; known.quick == quick {
			if known.used/refreshSeconds != now/refreshSeconds {
				cs.changed.Store(true)
			}
			known.used = now
			return
		}
	}

	if c.placeFor(now) != nil {
		cs.remember(c, r.Project, credential{hash: hashOf(r.Credential), quick: quick, used: now, isPublic: r.IsPublic})
		cs.changed.Store(true)
	}
}

// placeFor returns the place for a credential that was last used at the given time, or nil if all others are too recent.
func (c *customer) placeFor(used int64) *credential {
	oldest := &c.credentials[0]
	for i := range c.credentials {
		if c.credentials[i].used < oldest.used {
			oldest = &c.credentials[i]
		}
	}

	if used-oldest.used < protectedSeconds {
		return nil
	}
	return oldest
}

// remember adds a credential, or updates it. The caller holds the lock of the customer's shard.
func (cs *customers) remember(c *customer, project uuid.UUID, added credential) {
	for i := range c.credentials {
		if known := &c.credentials[i]; known.hash == added.hash {
			known.used = max(known.used, added.used)
			known.quick = max(known.quick, added.quick) // a saved credential has none
			return
		}
	}

	place := c.placeFor(added.used)
	if place == nil {
		return
	}

	cs.owners.mu.Lock()
	defer cs.owners.mu.Unlock()
	delete(cs.owners.byHash, place.hash)
	if !added.isPublic {
		cs.owners.byHash[added.hash] = project
	}
	*place = added
}

// forgetBefore forgets the credentials that were last used before a Unix time, and reports whether any are left. The
// caller holds the lock of the customer's shard.
func (cs *customers) forgetBefore(c *customer, oldest int64) (hasAny bool) {
	for i, known := range c.credentials {
		switch {
		case known.used >= oldest:
			hasAny = true
		case known.used != 0:
			cs.owners.mu.Lock()
			delete(cs.owners.byHash, known.hash)
			cs.owners.mu.Unlock()
			c.credentials[i] = credential{}
		}
	}
	return hasAny
}
