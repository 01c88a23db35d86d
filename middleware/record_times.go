package middleware

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// SetTimes records where a forwarded request has spent its time. queue is its wait for a slot, and upstream the time
// from then until the response's headers. Each is 0 if that step didn't happen.
func (r *Record) SetTimes(queue, upstream time.Duration) {
	r.queueTime = queue
	r.upstreamTime = upstream
}

// overhead returns the time that the gateway and its store have added. Only a request that was tried has one.
func (r *Record) overhead() (overhead time.Duration, hasOne bool) {
	return max(0, r.Duration-r.upstreamTime-r.queueTime), r.upstreamTime > 0
}

// isRefusal reports whether the response is the gateway's own 4xx.
func (r *Record) isRefusal() bool {
	return r.Code != "" && r.Status >= fasthttp.StatusBadRequest && r.Status < eventcode.StatusClientLeft
}

// milliseconds returns a duration for an audit event. Only 0 stays 0, because JSON leaves that out.
func milliseconds(d time.Duration) float64 {
	if d == 0 {
		return 0
	}
	return float64(max(1, d.Microseconds())) / 1000
}
