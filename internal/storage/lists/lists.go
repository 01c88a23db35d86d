// Package lists stores small JSON rows that any gateway may write, such as one row per gateway or job. The rows live
// alongside the audit history. They are purely informational: lock decisions must not depend on them.
package lists

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
)

// MaxRows is the maximum number of rows in a list, as enforced by [Merge].
const MaxRows = 100_000

// Storage stores lists shared by any number of gateways. Implementations are safe for concurrent use. List names
// consist of lowercase letters and underscores.
type Storage interface {
	// Rows returns the rows in a group, in no particular order. An empty group selects the whole list.
	Rows(ctx context.Context, list, group string) ([]Row, error)

	// Get returns the value for each key, or nil if the row doesn't exist.
	Get(ctx context.Context, list string, keys []Key) ([][]byte, error)

	// Swap applies each change as a compare-and-swap. It won't grow a group beyond perGroup rows or a list beyond
	// MaxRows. The keys must be distinct. On error, any subset of the changes may have been applied.
	Swap(ctx context.Context, list string, perGroup int, changes []Change) ([]Outcome, error)

	// Put sets a row's value unconditionally, which is cheaper than Swap. It's meant for lists with a single writer per
	// row. It ignores the size limits, and the rows it adds might not count toward them.
	Put(ctx context.Context, list string, row Row) error
}

// Receipts is the list in which gateways record confirmed registry changes.
const Receipts = "registry_receipts"

// IsEssential reports whether Swap should write to this list even when the store is full. A full store can lose
// registry changes and usage, and these lists are what detects such losses. They take up little space.
func IsEssential(list string) bool { return strings.HasPrefix(list, "usage_") || list == Receipts }

// Key identifies a row. Both fields must be valid UTF-8 without NUL bytes. Group must be non-empty and contain no slash.
type Key struct{ Group, Name string }

// String returns the key in the form "group/name".
func (k Key) String() string { return k.Group + "/" + k.Name }

// ParseKey is the inverse of [Key.String].
func ParseKey(text string) Key {
	group, name, _ := strings.Cut(text, "/")
	return Key{group, name}
}

// Row is an element of a list.
type Row struct {
	Key
	Value []byte // JSON
}

// Change replaces one value with another. An empty value means that there is no row.
type Change struct {
	Key
	Old, New []byte
}

// Outcome is the result of a Change.
type Outcome int

// These numbers must not change: the stores' Lua and SQL code uses them too.
const (
	Applied  Outcome = iota
	Outdated         // the row's value doesn't match Change.Old
	NoSpace          // the group or the list is full
)

const (
	keysPerCall = 100 // small, because lock requests wait while Redis runs a script
	maxAttempts = 10
)

var errContended = errors.New("other gateways keep changing the same rows")

// Merge replaces each row's value with the result of the merge callback. The callback receives nil if the row doesn't
// exist, and can return nil to delete it. If another gateway changes the row concurrently, the callback runs again.
// Merge returns the keys of any new rows that didn't fit because their group or the list is full.
//
// On error, some rows may already have changed. The callback should be idempotent so that the caller can retry.
func Merge(ctx context.Context, s Storage, list string, perGroup int, keys []Key, merge func(Key, []byte) []byte) (refused []Key, err error) {
	for pending := range slices.Chunk(keys, keysPerCall) {
		for attempt := 0; len(pending) > 0; attempt++ {
			if attempt == maxAttempts {
				return refused, errContended
			}

			byOutcome, err := mergeOnce(ctx, s, list, perGroup, pending, merge)
			if err != nil {
				return refused, err
			}
			refused = append(refused, byOutcome[NoSpace]...)
			pending = byOutcome[Outdated] // retry the rows that another gateway changed
		}
	}
	return refused, nil
}

// mergeOnce reads the rows and makes one attempt to swap in their merged values. It returns the keys grouped by
// outcome, omitting rows that merge left unchanged.
func mergeOnce(ctx context.Context, s Storage, list string, perGroup int, keys []Key, merge func(Key, []byte) []byte) (map[Outcome][]Key, error) {
	values, err := s.Get(ctx, list, keys)
	if err != nil {
		return nil, err
	}

	var changes []Change
	for i, key := range keys {
		if merged := merge(key, values[i]); !bytes.Equal(merged, values[i]) {
			changes = append(changes, Change{Key: key, Old: values[i], New: merged})
		}
	}

	byOutcome := map[Outcome][]Key{}
	if len(changes) == 0 {
		return byOutcome, nil
	}

	outcomes, err := s.Swap(ctx, list, perGroup, changes)
	for i, outcome := range outcomes {
		byOutcome[outcome] = append(byOutcome[outcome], changes[i].Key)
	}
	return byOutcome, err
}
