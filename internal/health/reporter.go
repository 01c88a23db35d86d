package health

// Reporter is implemented by stores that detect problems that emerge only over several requests and so don't show up in
// any single error.
type Reporter interface {
	// Problems returns the current problems. It does no I/O.
	Problems() []Problem
}
