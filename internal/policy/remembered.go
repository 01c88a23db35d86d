package policy

import (
	"crypto/sha256"
	"encoding/binary"
	"iter"
	"slices"
	"sync/atomic"

	"github.com/google/uuid"
)

// RevokedKey identifies an item of a project's revoked_keys. It holds a digest instead of the key's ID, because an item
// can have any length, and may be a complete key that was pasted by mistake.
type RevokedKey struct {
	Project uuid.UUID
	Digest  uint64
}

// digestOf returns the digest of a key's ID. Digests are stored, so this function must not change.
func digestOf(keyID string) uint64 {
	sum := sha256.Sum256([]byte(keyID))
	return binary.BigEndian.Uint64(sum[:])
}

// RevokedKeys returns the set of keys that the file revokes.
func (p *Policy) RevokedKeys() map[RevokedKey]bool {
	keys := map[RevokedKey]bool{}
	for id, project := range p.orDefault().projects {
		for _, keyID := range project.revokedKeys {
			keys[RevokedKey{id, digestOf(keyID)}] = true
		}
	}
	return keys
}

// Remembered holds the keys that this or an earlier policy, or another gateway, has revoked. The zero value is empty.
// It's safe for concurrent use.
type Remembered struct {
	digests atomic.Pointer[map[uuid.UUID][]uint64] // sorted
}

// Set replaces the keys.
func (r *Remembered) Set(keys iter.Seq[RevokedKey]) {
	digests := map[uuid.UUID][]uint64{}
	for key := range keys {
		digests[key.Project] = append(digests[key.Project], key.Digest)
	}
	for _, list := range digests {
		slices.Sort(list)
	}
	r.digests.Store(&digests)
}

// WithRemembered returns a policy that also revokes the given keys.
func (p *Policy) WithRemembered(keys iter.Seq[RevokedKey]) *Policy {
	combined := *p.orDefault()
	combined.remembered = &Remembered{}
	combined.remembered.Set(keys)
	return &combined
}

// of returns the sorted digests of a project's keys. r may be nil.
func (r *Remembered) of(id uuid.UUID) []uint64 {
	if r == nil {
		return nil
	}
	if digests := r.digests.Load(); digests != nil {
		return (*digests)[id]
	}
	return nil
}

// remembers reports whether the key is among the project's [Remembered] keys.
func (p *Project) remembers(keyID string) bool {
	if len(p.remembered) == 0 { // the usual case, which needs no digest
		return false
	}
	_, found := slices.BinarySearch(p.remembered, digestOf(keyID))
	return found
}
