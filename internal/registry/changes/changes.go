// Package changes defines the interface between the registry and its database: a single append-only table of changes.
// It's separate from the registry package so that stores don't have to link the policy and credential code.
package changes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
)

// Position identifies a change. The zero Position precedes the first change.
type Position struct {
	Number int64     // starts at 1, with no gaps
	Stamp  uuid.UUID // random; distinguishes changes when a restore causes a number to be reused
}

// Change is the new state of one project or key.
type Change struct {
	Position
	Time      time.Time // time on the writer's clock, in UTC and whole milliseconds
	RequestID string
	By        string // key id of the manager, or the name of a command
	Project   uuid.UUID
	KeyID     string          // empty for a change to the project itself
	State     json.RawMessage // a JSON object, which the storage returns byte for byte
}

// Query selects changes. The zero Query selects all.
type Query struct {
	From    int64     // lowest change number to include
	Project uuid.UUID // if not Nil, selects only changes to this project and its keys
	NoKeys  bool      // excludes changes to keys

	// Latest narrows the selection to the highest-numbered change for each project and key. The results are unordered,
	// and Limit must be 0.
	Latest bool

	Limit int // maximum number of changes; 0 means no limit

	// Needs, if nonzero, makes the read fail with ErrMissingChange unless the table contains this change. It can't be
	// combined with Latest.
	Needs Position

	// Follows is set for the reads that keep a gateway up to date. They never wait for other reads, which may be slow.
	Follows bool

	// Probes is set for the reads that check whether the database has moved to another server. They reconnect often, so
	// they use a dedicated connection.
	Probes bool

	// Numbers selects changes by number. The results are unordered. It can be combined only with Follows, Probes and Commits.
	Numbers []int64

	// If Commits is set, the read fails unless the database server could commit an Append. This detects a former
	// primary, which can still serve reads after a failover. The read waits for any in-flight Append.
	Commits bool
}

// Connections identifies a group of a Storage's database connections.
type Connections int

// Connection groups, by purpose.
const (
	Readers   Connections = iota // reads with Query.Follows, plus the Searchers group
	Searchers                    // reads with neither Query.Follows nor Query.Probes
	Prober                       // reads with Query.Probes
	Writer                       // calls to Append
)

// ErrMissingChange is returned by a read if the table doesn't contain the change in [Query.Needs]. In that case, the
// visit function was never called.
var ErrMissingChange = errors.New("its server is missing the last change; if that is a former primary, stop it")

// Errors returned by [Storage.Append]. After any other error, the changes may or may not have been stored.
var (
	ErrBehind     = errors.New("the registry changed in the meantime") // nothing was stored
	ErrNotApplied = errors.New("the change was not applied")

	// ErrOlder wraps ErrBehind. It means that the table hasn't grown but is missing the caller's last change.
	ErrOlder = fmt.Errorf("%w and lost a change", ErrBehind)
)

// CheckLast compares the last change that the caller of Append expects with the one found in the table. It returns nil
// if they match, or else the error that Append should return.
func CheckLast(last, found Position) error {
	switch {
	case found == last:
		return nil
	case found.Number > last.Number:
		return ErrBehind
	}
	return ErrOlder
}

// Storage holds the table. It's safe for concurrent use. Calls have no timeout other than their context's.
type Storage interface {
	// Read calls visit for each selected change, oldest first, from a consistent snapshot of the table. If visit
	// returns an error, Read stops and returns it. visit may retain the change. Read doesn't wait for an Append unless
	// [Query.Commits] is set.
	Read(ctx context.Context, q Query, visit func(Change) error) error

	// Append atomically adds changes to the table. The last parameter must be the table's last change, or the zero
	// Position if the table is empty. Otherwise Append returns the error from [CheckLast]. The new changes' numbers
	// must continue from last.
	//
	// On success, every change in the table is stored as durably as a lease. This holds even if there was nothing to
	// add. The caller may be retrying a call that stored its changes but never confirmed that they were durable.
	Append(ctx context.Context, last Position, changes []Change) error

	// Reconnect makes later calls use new connections, in case the database has moved. It doesn't block.
	Reconnect(which Connections)

	Close() error
}
