// Package changes is the contract between the registry and the databases that hold it: one table of changes, to which
// rows are only added. It's apart from package registry, so that a store links neither the policy nor the credentials.
package changes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
)

// Position identifies a change. The zero Position stands before the first one.
type Position struct {
	Number int64     // counts from 1, without gaps
	Stamp  uuid.UUID // random; after a restore, it tells two changes with one number apart
}

// Change is the new state of one project or key.
type Change struct {
	Position
	Time      time.Time // time on the writer's clock, in UTC and whole milliseconds
	RequestID string
	By        string // key id of the manager, or the name of a command
	Project   uuid.UUID
	KeyID     string          // empty for a change of the project itself
	State     json.RawMessage // a JSON object, which the storage returns byte for byte
}

// Query selects changes. The zero Query selects all.
type Query struct {
	From    int64     // lowest number
	Project uuid.UUID // if it isn't Nil, only the changes of this project and its keys
	NoKeys  bool      // true leaves out the changes of keys

	// Latest keeps only the change with the highest number for each project and each key, of those that the fields
	// above select. The changes then come in any order, and Limit has to be 0.
	Latest bool

	Limit int // largest number of changes; 0 means no limit

	// Needs makes the read fail with ErrMissingChange unless the table has this change. The zero Position needs nothing, and
	// is the only one that can be combined with Latest.
	Needs Position

	// Follows marks a read that keeps a gateway up to date. It never waits for the other reads, which may be slow.
	Follows bool

	// Probes marks a read that looks for a newer server. It has a connection of its own, because that is replaced often.
	Probes bool

	// Numbers selects the changes with these numbers, in any order. If it isn't empty, only Follows, Probes and Commits may
	// be set.
	Numbers []int64

	// Commits makes the read fail unless its server could confirm an Append, which a former primary can't. It waits for a
	// running Append.
	Commits bool
}

// Connections names some of a storage's connections to its server.
type Connections int

// The connections, by their use.
const (
	Readers   Connections = iota // for the reads with Query.Follows, and the searchers too
	Searchers                    // for the reads with neither Query.Follows nor Query.Probes
	Prober                       // for the reads with Query.Probes
	Writer                       // for Append
)

// ErrMissingChange is the error of a read whose server doesn't have [Query.Needs]. Nothing was visited.
var ErrMissingChange = errors.New("its server is missing the last change; if that is a former primary, stop it")

// Errors of [Storage.Append]. After any other error, the changes may be stored or not.
var (
	ErrBehind     = errors.New("the registry has changed meanwhile") // nothing was stored
	ErrNotApplied = errors.New("the change was not applied")

	// ErrOlder is the ErrBehind of a table that hasn't grown, but lacks the caller's last change.
	ErrOlder = fmt.Errorf("%w, and has lost a change", ErrBehind)
)

// CheckLast returns the error of an Append after last to a table that ends with found, or nil if they're the same.
func CheckLast(last, found Position) error {
	switch {
	case found == last:
		return nil
	case found.Number > last.Number:
		return ErrBehind
	}
	return ErrOlder
}

// Storage holds the table. It's safe for concurrent use, and only the context limits how long a call takes.
type Storage interface {
	// Read calls visit with each selected change, the oldest first. All come from one moment of the table. An error of
	// visit ends the call, and is returned. Read never waits for an Append, and visit may keep the change.
	Read(ctx context.Context, q Query, visit func(Change) error) error

	// Append adds all changes or none. Their numbers continue from last. It returns the error of [CheckLast] unless last is
	// the table's last change, or the zero Position for an empty table.
	//
	// When it returns nil, the table is as durable as a lease, up to the last change. That also holds if there was
	// nothing to add, because the caller may be repeating a call whose outcome was unknown.
	Append(ctx context.Context, last Position, changes []Change) error

	// Reconnect makes later calls use new connections, because the database may have moved. It doesn't wait.
	Reconnect(which Connections)

	Close() error
}
