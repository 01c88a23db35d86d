package admission

// OperatorKey is the user value key that marks operator requests. The value is the id of the lock's project.
type OperatorKey struct{}
