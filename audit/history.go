package audit

import (
	"context"
	"time"
)

// History keeps the events of all gateways. Implementations are safe for concurrent use, and share
// no connection or transaction with lock requests.
type History interface {
	// Append removes the events that are beyond the Retention, and then adds the entries, if any. After an
	// error, some may have been added. Repeating the call is safe: Find returns each entry once.
	Append(ctx context.Context, entries []*Entry) error

	// Find returns the page that [Query.Select] would return if it were given all stored entries. It returns an error
	// if it can't read them.
	Find(ctx context.Context, q Query) (Page, error)

	// Reach returns how far back each class of events is kept. Classes without events are left out.
	Reach(ctx context.Context) (map[Class]time.Time, error)

	// Close releases the history's connections or file.
	Close() error
}

// Retention limits a History. Zero values mean the defaults.
type Retention struct {
	Age  time.Duration // age at which events are removed; default: 7 days
	Size int64         // size in bytes beyond which the oldest events are removed; the default depends on the Keeper
}

// Keeper is a place for a History, such as a lock store.
type Keeper interface {
	// OpenHistory returns the History. It doesn't connect yet, so an unavailable history doesn't stop a gateway
	// from starting.
	OpenHistory(Retention) (History, error)
}
