package changes

// Warner is implemented by a Storage that can detect configuration problems.
type Warner interface {
	// Warnings returns the problems found by the last read with [Query.Latest]. It does no I/O.
	Warnings() []string
}
