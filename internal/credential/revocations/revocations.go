// Package revocations makes the policy file's revocations permanent, like the registry's.
//
// A deliberate undo can't be told apart from a rollback or an outdated file, so no file can lift a revocation. A gateway
// refuses every key that its policy file or its store has ever listed, and writes back those that the store lacks. That
// also repairs a store that has lost its data.
package revocations

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

// MaxStored is the number of revoked keys that a store remembers. Each gateway reads all of them once a minute.
const MaxStored = 20_000

// maxKnown is the number of keys at which a gateway stops remembering those in its files. They still apply while listed.
const maxKnown = 5 * MaxStored

// namePrefix starts a key's name in the store. It's followed by a project's UUID, a colon and the key's digest in hex.
// This format must never change.
const namePrefix = "revoked:"

type keySet = map[policy.RevokedKey]bool

// Set holds the keys that a gateway knows to be revoked. It's a nameset.Subject, and safe for concurrent use. With a
// custom store, it lasts until the gateway stops.
type Set struct {
	applied *policy.Remembered

	mu      sync.Mutex
	known   keySet   // keys that a file or the store has ever listed
	listed  keySet   // keys in the current file
	stored  keySet   // keys in the store at the last read; nil until the store has responded
	unsaved []string // names of the keys that the store lacks and has space for
	leftOut int      // number of keys that the store has no space for
	digest  string   // see Digest
}

// New returns the revocations of a gateway that starts with the given policy. It keeps applied up to date.
func New(file *policy.Policy, applied *policy.Remembered) *Set {
	s := &Set{applied: applied, known: keySet{}}
	s.Follow(file)
	return s
}

// Follow must be called just before a reloaded policy takes effect.
func (s *Set) Follow(next *policy.Policy) {
	listed := next.RevokedKeys()

	s.mu.Lock()
	defer s.mu.Unlock()

	s.listed = listed
	for key := range listed {
		if len(s.known) < maxKnown {
			s.known[key] = true
		}
	}
	s.update()
}

// Load implements nameset.Subject.
func (s *Set) Load(names []string) {
	stored := Parse(names)

	s.mu.Lock()
	defer s.mu.Unlock()

	s.stored = stored
	maps.Copy(s.known, stored)
	s.update()
}

// update applies the known keys, and finds those that the store lacks.
func (s *Set) update() {
	s.applied.Set(maps.Keys(s.known))
	s.digest = digestOf(s.known, s.listed) // known lacks some listed keys once it's full
	if s.stored == nil {
		return
	}

	var unlisted, listed []string
	for key := range s.known {
		switch {
		case s.stored[key]:
		case s.listed[key]:
			listed = append(listed, nameOf(key))
		default:
			unlisted = append(unlisted, nameOf(key))
		}
	}

	missing := slices.Concat(unlisted, listed) // unlisted keys go first, because nothing else revokes them
	room := max(0, MaxStored-len(s.stored))
	s.unsaved = missing[:min(len(missing), room)]
	s.leftOut = len(missing) - len(s.unsaved)
}

// Unsaved implements nameset.Subject.
func (s *Set) Unsaved() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsaved
}

// Err returns an error while the store lacks a key, either because its record is full or because of writeErr.
func (s *Set) Err(writeErr error) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case writeErr != nil && len(s.unsaved) > 0:
		return fmt.Errorf("writing them failed: %w", writeErr)
	case s.leftOut > 0:
		return fmt.Errorf("the record is full at %d keys, so it lacks %d", MaxStored, s.leftOut)
	}
	return nil
}

// Digest returns a short hash of all the keys that the gateway refuses, whether or not its own file lists them.
func (s *Set) Digest() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.digest
}

// digestOf hashes the union of the sets. Gateways of different releases compare the result, so it must not change.
func digestOf(sets ...keySet) string {
	var names []string
	for _, keys := range sets {
		for key := range keys {
			names = append(names, nameOf(key))
		}
	}
	slices.Sort(names)
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(slices.Compact(names), "\n"))))
}

func nameOf(key policy.RevokedKey) string {
	return fmt.Sprintf("%s%s:%016x", namePrefix, key.Project, key.Digest)
}

// Parse returns the keys among a store's names.
func Parse(names []string) map[policy.RevokedKey]bool {
	keys := keySet{}
	for _, name := range names {
		rest, isKey := strings.CutPrefix(name, namePrefix)
		projectText, digestText, _ := strings.Cut(rest, ":")
		project, projectErr := uuid.Parse(projectText)
		digest, digestErr := strconv.ParseUint(digestText, 16, 64)

		if isKey && projectErr == nil && digestErr == nil {
			keys[policy.RevokedKey{Project: project, Digest: digest}] = true
		}
	}
	return keys
}
