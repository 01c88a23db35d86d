package store

// Refusal is the error for an acquire that a store won't decide, because its server is set up in a way that could give
// the lock a second owner. The client gets 503 with this text, so it must state the remedy and contain no address or
// secret. A Refusal wraps ErrNotApplied and ErrIsolated.
//
// A store must refuse only acquires, and never those of a probe. Renewals, releases and readiness checks then keep
// working, so that no holder loses its lock.
type Refusal string

func (r Refusal) Error() string { return string(r) }

func (Refusal) Unwrap() []error { return []error{ErrNotApplied, ErrIsolated} }
