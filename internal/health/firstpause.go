package health

import "context"

// FirstPauser is implemented by the parts of a store that may grant no locks for a while when it's new.
type FirstPauser interface {
	// InFirstPause reports whether locks are paused only because the store is new, and so looks the same as an emptied one.
	// It's false if any part of the store may have holders.
	InFirstPause(ctx context.Context) bool
}
