package changes

// Warner is a Storage that can be set up badly.
type Warner interface {
	// Warnings returns what the last read with [Query.Latest] has found. It does no I/O.
	Warnings() []string
}
