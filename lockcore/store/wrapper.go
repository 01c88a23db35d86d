package store

// Wrapper is a Store that forwards calls to another Store, for example to measure them. The gateway needs Unwrap to
// find the underlying store's optional interfaces, such as its audit history.
//
// The gateway never unwraps a store to look for [Split], because calls to a part would bypass the wrapper. To keep the
// shards of a Redis cluster independent, implement Split on the wrapper too, and wrap each part.
type Wrapper interface {
	Store
	// Unwrap returns the underlying store.
	Unwrap() Store
}

// As returns the first store that implements the optional interface T, starting with s and unwrapping each [Wrapper].
func As[T any](s Store) (found T, ok bool) {
	for {
		if found, ok = s.(T); ok {
			return found, true
		}
		wrapper, wraps := s.(Wrapper)
		if !wraps {
			return found, false
		}
		s = wrapper.Unwrap()
	}
}
