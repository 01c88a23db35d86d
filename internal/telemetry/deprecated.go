package telemetry

// CountUnread counts a request that couldn't be parsed. It's exposed through the public telemetry package.
//
// Deprecated: Use [Requests.CountMalformed].
func (r *Requests) CountUnread(labels RequestLabels) { r.CountMalformed(labels) }
