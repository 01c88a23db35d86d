package proxy

import (
	"cmp"
	"errors"
	"time"

	"github.com/project-locks/gateway/internal/transport/upstream"
)

// timeout is how long a route waits for the response to begin.
//
// Routes to the same upstream share its instances and its queue. One route with a short timeout must not be able to
// take an instance out of service or reorder that queue. Timing out therefore counts as an upstream failure in only two
// cases:
//   - The route's timeout is at least as long as that of the "/" route.
//   - The route has the longest timeout of all routes to its upstream. This ensures that every upstream has a route
//     that can detect a hung instance.
type timeout struct {
	limit   time.Duration
	isShort bool // true if timing out affects neither instance health nor queue order
}

// isInconclusive reports whether err is a timeout that is too short to say anything about the upstream.
func (t timeout) isInconclusive(err error) bool {
	return t.isShort && errors.Is(err, errResponseTimeout)
}

// setTimeouts gives each route its timeout. The standard parameter is the default, GATEWAY_UPSTREAM_TIMEOUT.
func (rs *routes) setTimeouts(standard time.Duration) {
	longest := map[*service]time.Duration{}
	for i := range rs.all {
		r := &rs.all[i]
		r.timeout.limit = cmp.Or(r.Timeout.Value, standard)
		longest[r.service] = max(longest[r.service], r.timeout.limit)
	}

	usual := rs.all[rs.table.Covering("/").Index].timeout.limit
	for i := range rs.all {
		r := &rs.all[i]
		r.timeout.isShort = r.timeout.limit < min(usual, longest[r.service])
	}
}

// recordConnectTimeout counts a failure against an instance if the response timeout expired while dialing it. The pool
// can't always detect this itself: if its connect timeout is the longer of the two, the dial is cancelled before that
// timeout fires.
func (x *exchange) recordConnectTimeout(failed *upstream.ConnectError) {
	if !x.timeout.isShort && errors.Is(x.lifetime.Err(), errResponseTimeout) {
		x.route.service.pool.CountTimeout(failed)
	}
}
