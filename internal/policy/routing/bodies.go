package routing

import "strings"

// BuffersBodies reports whether a request to the route is forwarded only after its whole body has arrived. Unless the
// policy says otherwise, that applies to all but resumable uploads, which must be able to continue from a partial body.
func (r *Route) BuffersBodies(isResumable bool) bool {
	if isSet := r.BufferBody.From != ""; isSet {
		return r.BufferBody.Value
	}
	return !isResumable
}

// limitBody returns r, or a copy with the lowest max_body among the patterns that the API might match to the request.
// For example, the API might treat /Comments as /comments. A form's _method field doesn't count, because any POST may
// have one, and every upload would then get the limit of some other method.
func (t *Table) limitBody(c *candidates, r *Route, q *Request) *Route {
	methods := t.methods
	if !q.Overrides {
		methods = []string{routedMethod(strings.ToUpper(q.Method))}
	}

	lowest := r
	for _, method := range methods {
		for _, m := range c.matches {
			other := m.route(method)
			if other == nil || !other.IsPattern() || !lowest.allowsLargerBody(other) {
				continue
			}

			lostToR := other.key.Matches(q.Path) && other.key.MatchesMethod(routedMethod(q.Method))
			if !lostToR && !c.isOverruled(other, method) {
				lowest = other
			}
		}
	}
	if lowest == r {
		return r
	}

	limited := *r
	limited.MaxBody = lowest.MaxBody
	return &limited
}
