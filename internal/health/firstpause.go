package health

import "context"

// FirstPauser is implemented by store components that may temporarily refuse to grant locks when the store is new.
type FirstPauser interface {
	// InFirstPause reports whether locks are paused only because the store is new and therefore indistinguishable from
	// one that lost its data. It returns false if any part of the store may have lock holders.
	InFirstPause(ctx context.Context) bool
}
