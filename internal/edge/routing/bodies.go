package routing

// BuffersBodies reports whether a request to the route is forwarded only after its whole body has arrived. Unless the
// policy says otherwise, that applies to all but resumable uploads, which must be able to continue from a partial body.
func (r *Route) BuffersBodies(isResumable bool) bool {
	if isSet := r.BufferBody.From != ""; isSet {
		return r.BufferBody.Value
	}
	return !isResumable
}
