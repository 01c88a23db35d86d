package inuse

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/policy"
)

// MaxRevocations is the number of revoked keys that a store remembers. Each gateway reads all of them once a minute.
const MaxRevocations = 20_000

const maxLoggedProjects = 20

type keySet = map[policy.RevokedKey]bool

// Revocations keeps revoked keys from working again when their project's entry is deleted, or when a gateway starts
// without the policy file. It's safe for concurrent use. A [Checker] syncs it with the store; without one, it lasts
// until the gateway stops.
//
// Gateways on one store can have different files, so adding a key takes precedence over forgetting it. A gateway adds the
// keys that its file lists whenever the store lacks them. It forgets a key only once: when it loads a file in which the
// project has an entry that no longer revokes the key. A gateway can't know what its file listed before it started, so at
// startup that applies to every remembered key.
type Revocations struct {
	applied *policy.Remembered
	log     *slog.Logger

	mu        sync.Mutex
	file      *policy.Policy
	listed    keySet // keys that file revokes
	stored    keySet // keys in the store, as far as this gateway knows; nil until the store has answered
	unsaved   keySet // keys that no entry lists any more, and that the store may lack
	forgotten keySet // keys to remove from the store

	markers, lostMarkers []string // see markerPrefix

	isChanged bool      // true if listed or unsaved may have keys to add
	leftOut   int       // keys that didn't fit in the last write
	failures  int       // consecutive failed writes
	lastErr   error     // result of the last write
	retryAt   time.Time // earliest time to repeat a failed write
}

// NewRevocations returns the revocations of a gateway that starts with the given policy. It keeps applied up to date.
func NewRevocations(file *policy.Policy, applied *policy.Remembered, log *slog.Logger) *Revocations {
	return &Revocations{applied: applied, log: log, file: file, listed: file.RevokedKeys(), unsaved: keySet{}, forgotten: keySet{}}
}

// Follow must be called just before a reloaded policy takes effect. It doesn't contact the store.
func (r *Revocations) Follow(next *policy.Policy) {
	r.mu.Lock()
	defer r.mu.Unlock()

	previous, previouslyListed := r.file, r.listed
	r.file = next
	r.listed = next.RevokedKeys()
	r.isChanged = true

	for key := range previouslyListed {
		if !next.HasEntry(key.Project) {
			addIfRoom(r.unsaved, key)
		} else if !r.listed[key] {
			r.forget(key)
		}
	}
	maps.DeleteFunc(r.forgotten, func(key policy.RevokedKey, _ bool) bool { return r.listed[key] })

	r.forgetForNewEntries(previous)
	r.apply()
}

// forgetForNewEntries forgets the remembered keys of projects that have gained an entry that doesn't list them. It logs
// a warning, because the operator may not know about those keys. previous is nil at startup.
func (r *Revocations) forgetForNewEntries(previous *policy.Policy) {
	var projects []string
	for key := range r.remembered() {
		isNewEntry := r.file.HasEntry(key.Project) && !previous.HasEntry(key.Project)
		if isNewEntry && !r.listed[key] {
			r.forget(key)
			projects = append(projects, key.Project.String())
		}
	}
	if len(projects) == 0 {
		return
	}

	count := len(projects)
	slices.Sort(projects)
	projects = slices.Compact(projects)
	r.log.Warn("the policy no longer revokes some keys, because their projects' entries don't list them; if that is a mistake, add them to revoked_keys",
		"count", count, "projects", projects[:min(len(projects), maxLoggedProjects)])
}

func (r *Revocations) forget(key policy.RevokedKey) {
	delete(r.unsaved, key)
	addIfRoom(r.forgotten, key)
}

// addIfRoom adds key unless the set is full, which bounds the changes that are waiting to be saved.
func addIfRoom(keys keySet, key policy.RevokedKey) {
	if len(keys) < MaxRevocations {
		keys[key] = true
	}
}

// remembered returns the keys that apply to projects without an entry.
func (r *Revocations) remembered() keySet {
	keys := maps.Clone(r.unsaved)
	for key := range r.stored {
		if !r.forgotten[key] {
			keys[key] = true
		}
	}
	return keys
}

func (r *Revocations) apply() { r.applied.Set(maps.Keys(r.remembered())) }

// Err returns an error while the store lacks a revocation because its record is full, or because writes keep failing.
func (r *Revocations) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch {
	case r.failures >= reportAfter:
		return fmt.Errorf("writing them failed: %w", r.lastErr)
	case r.leftOut > 0:
		return fmt.Errorf("the record is full at %d keys, so it lacks %d", MaxRevocations, r.leftOut)
	}
	return nil
}
