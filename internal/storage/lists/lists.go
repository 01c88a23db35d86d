// Package lists keeps small rows of JSON that any gateway may write, such as one for each gateway or job. They're
// stored beside the audit history. They're only information: no decision about a lock may depend on them.
package lists

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
)

// MaxRows is the maximum number of rows that [Merge] lets a list have.
const MaxRows = 100_000

// Storage keeps lists for any number of gateways. Implementations are safe for concurrent use.
// The name of a list has lower-case letters and underscores.
type Storage interface {
	// Rows returns the rows of one group, or all if group is empty, in any order.
	Rows(ctx context.Context, list, group string) ([]Row, error)

	// Get returns the value of each key: nil if it has no row.
	Get(ctx context.Context, list string, keys []Key) ([][]byte, error)

	// Swap applies each change if the row still has its old value. It adds no row to a group that has perGroup
	// rows, or to a list that has MaxRows. The keys are distinct. After an error, any changes may have been applied.
	Swap(ctx context.Context, list string, perGroup int, changes []Change) ([]Outcome, error)

	// Put sets the value of a row, and costs less than a Swap. It's for lists whose rows have one writer each: it
	// ignores the limits, and its rows may not count towards them.
	Put(ctx context.Context, list string, row Row) error
}

// Receipts is the list in which gateways note what the registry has confirmed.
const Receipts = "registry_receipts"

// IsEssential reports whether a Storage should apply a Swap in this list even when its server is full. These few rows
// show that something was lost: usage, for which a full server is one cause, or changes of the registry.
func IsEssential(list string) bool { return strings.HasPrefix(list, "usage_") || list == Receipts }

// Key names a row. Both parts are valid UTF-8 without NUL. Group has no slash, and isn't empty.
type Key struct{ Group, Name string }

// String returns the key as one text.
func (k Key) String() string { return k.Group + "/" + k.Name }

// ParseKey is the reverse of [Key.String].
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
	Outdated         // the row has another value
	NoSpace          // the group or the list is full
)

const (
	keysPerCall = 100 // small, because lock requests wait while Redis runs a script
	maxAttempts = 10
)

var errContended = errors.New("other gateways keep changing the same rows")

// Merge sets each row to the value that merge returns for its current value. In both values, nil means that there is no
// row. merge is called again if another gateway has changed the row meanwhile. Merge returns the keys of the new rows
// that were refused because their group or the list is full.
//
// After an error, some rows may have changed. So merge should change nothing when it's applied to its own result.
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
			pending = byOutcome[Outdated] // try again with the rows that another gateway has changed
		}
	}
	return refused, nil
}

// mergeOnce reads the rows, and tries once to swap in their merged values. It returns the keys by the outcome of their
// change. Rows that merge leaves as they are have no outcome.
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
