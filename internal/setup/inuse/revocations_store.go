package inuse

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

// Prefixes of names in the record. They must never change. 0.28.0 ignores these names, and its store copy keeps them.
const (
	keyPrefix = "revoked:" // followed by a project's UUID, a colon and a key's digest in hex

	// markerPrefix is followed by random text. The record gets a marker with its first key, and no gateway removes it. A
	// missing marker therefore shows that the store has lost its data, rather than that another gateway forgot some keys.
	markerPrefix = "revocations:"
)

// reportAfter is the number of consecutive failed writes that is reported as a problem.
const reportAfter = 3

func namesOf(keys []policy.RevokedKey) (names []string) {
	for _, key := range keys {
		names = append(names, fmt.Sprintf("%s%s:%016x", keyPrefix, key.Project, key.Digest))
	}
	return names
}

// parseRecord returns the keys and the markers among the recorded names.
func parseRecord(names []string) (keys keySet, markers []string) {
	keys = keySet{}
	for _, name := range names {
		if key, ok := parseKey(name); ok {
			keys[key] = true
		} else if strings.HasPrefix(name, markerPrefix) {
			markers = append(markers, name)
		}
	}
	return keys, markers
}

func parseKey(name string) (key policy.RevokedKey, ok bool) {
	rest, isKey := strings.CutPrefix(name, keyPrefix)
	projectText, digestText, _ := strings.Cut(rest, ":")
	project, projectErr := uuid.Parse(projectText)
	digest, digestErr := strconv.ParseUint(digestText, 16, 64)
	return policy.RevokedKey{Project: project, Digest: digest}, isKey && projectErr == nil && digestErr == nil
}

// load applies the record's names. If the store has lost its data, it keeps the keys that it had read before.
func (r *Revocations) load(names []string) {
	stored, markers := parseRecord(names)

	r.mu.Lock()
	defer r.mu.Unlock()

	known := slices.Concat(r.markers, r.lostMarkers)
	r.lostMarkers = slices.DeleteFunc(known, func(marker string) bool { return slices.Contains(markers, marker) })
	if len(r.lostMarkers) > 0 {
		r.unsaved = r.remembered()
	}
	maps.DeleteFunc(r.unsaved, func(key policy.RevokedKey, _ bool) bool { return stored[key] })

	isFirst := r.stored == nil
	r.stored = stored
	r.markers = markers
	if isFirst {
		r.forgetForNewEntries(nil)
	}
	r.apply()
}

// isDue reports whether there are changes to save now.
func (r *Revocations) isDue(isServing bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	hasChanges := r.isChanged || (isServing && len(r.forgotten) > 0)
	return hasChanges && !time.Now().Before(r.retryAt)
}

// recordChange is one update of the record.
type recordChange struct {
	added, removed []policy.RevokedKey
	markers        []string // markers to add
}

// save updates the record, which load must just have read. Only a serving gateway removes keys, so that a failed start
// with the wrong file restores none. Failures are retried later and reported by [Revocations.Err].
func (r *Revocations) save(ctx context.Context, record Record, isServing bool) {
	change := r.nextChange(isServing)
	r.finish(change, change.writeTo(ctx, record))
}

func (r *Revocations) nextChange(isServing bool) (change recordChange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isChanged = false

	if isServing {
		maps.DeleteFunc(r.forgotten, func(key policy.RevokedKey, _ bool) bool { return !r.stored[key] })
		change.removed = slices.Collect(maps.Keys(r.forgotten))
	}

	// Unlisted keys go first, because nothing else revokes them.
	missing := slices.Collect(maps.Keys(r.unsaved))
	for key := range r.listed {
		if !r.stored[key] && !r.unsaved[key] {
			missing = append(missing, key)
		}
	}
	room := max(0, MaxRevocations-len(r.stored)+len(change.removed))
	change.added = missing[:min(len(missing), room)]
	r.leftOut = len(missing) - len(change.added)

	change.markers = r.lostMarkers
	if len(change.added) > 0 && len(r.markers)+len(r.lostMarkers) == 0 {
		change.markers = []string{markerPrefix + rand.Text()}
	}
	return change
}

func (c recordChange) writeTo(ctx context.Context, record Record) error {
	if len(c.removed) > 0 {
		if err := record.RemoveInUse(ctx, namesOf(c.removed)...); err != nil {
			return err
		}
	}
	if names := append(namesOf(c.added), c.markers...); len(names) > 0 {
		return record.AddInUse(ctx, names...)
	}
	return nil
}

// finish records the result of writing a change.
func (r *Revocations) finish(change recordChange, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.lastErr = err
	if err != nil {
		r.isChanged = true
		r.failures++
		r.retryAt = time.Now().Add(min(time.Duration(r.failures)*time.Second, outageDelay)) // each attempt rereads the record
		return
	}

	r.failures = 0
	r.markers = append(r.markers, change.markers...)
	r.lostMarkers = nil
	for _, key := range change.removed {
		delete(r.stored, key)
		delete(r.forgotten, key)
	}
	for _, key := range change.added {
		r.stored[key] = true
		delete(r.unsaved, key)
	}
}
