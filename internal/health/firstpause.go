package health

import "context"

// FirstPauser is implemented by store components that may temporarily refuse to grant locks when the store is new.
type FirstPauser interface {
	// InFirstPause reports whether the store is withholding locks only because it's new. A new store pauses because it
	// looks the same as one that has lost its data. The result is false if any part of the store may have lock holders.
	InFirstPause(ctx context.Context) bool
}
