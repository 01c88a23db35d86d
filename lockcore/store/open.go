package store

import (
	"log/slog"
	"time"

	"github.com/google/uuid"
)

// Opener opens a store for one gateway. Each store package provides a function that returns an Opener.
type Opener func(Options) (Store, error)

// Options holds the settings that a gateway passes to an Opener. An Opener that wraps another must pass them on.
type Options struct {
	Timeout  time.Duration                       // time limit for one decision
	Released func(project uuid.UUID, key string) // called when a lock with waiters is released
	Logger   *slog.Logger

	// Reserved is called by a built-in store when it reserves a lock for a waiter or when a release ends a wait; see
	// lockcore.Command.Waiter. The waiter's requests should then query the store. If Reserved is nil, Released is
	// called instead.
	Reserved func(project uuid.UUID, key, waiter string)

	// RateLimits is an optional callback through which stores.FromSettings hands the gateway a second Opener, for
	// GATEWAY_RATE_LIMIT_STORE. It's called while the lock store is being opened, and the gateway opens the rate limit
	// store afterward. Store implementations ignore this field.
	RateLimits func(Opener)
}
