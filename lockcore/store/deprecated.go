package store

import "time"

// ErrDamaged means that a record is damaged.
//
// Deprecated: Use [ErrCorrupt].
var ErrDamaged = ErrCorrupt

// ErrMoving means that a project's records are being moved.
//
// Deprecated: Use [ErrSlotMigrating].
var ErrMoving = ErrSlotMigrating

// Guard fails fast while a store is down.
//
// Deprecated: Use [CircuitBreaker].
type Guard = CircuitBreaker

// NewGuard wraps s.
//
// Deprecated: Use [NewCircuitBreaker].
func NewGuard(s Store, timeout time.Duration) *Guard { return NewCircuitBreaker(s, timeout) }

// Exhausted refuses requests from over-quota projects without contacting the store.
//
// Deprecated: Use [DenyCache].
type Exhausted = DenyCache

// NewExhausted wraps s.
//
// Deprecated: Use [NewDenyCache].
func NewExhausted(s Store) *Exhausted { return NewDenyCache(s) }
