package request

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// SetTimes records where a forwarded request spent its time. The first duration is the wait for an upstream slot. The
// second runs from then until the response headers arrived. Each is 0 if that step didn't happen.
func (r *Record) SetTimes(queue, upstream time.Duration) {
	r.queueTime = queue
	r.UpstreamTime = upstream
}

// overhead returns the latency added by the gateway and its store. hasOne is false if the API was never called.
func (r *Record) overhead() (overhead time.Duration, hasOne bool) {
	return max(0, r.Duration-r.UpstreamTime-r.queueTime), r.UpstreamTime > 0
}

// isRefusal reports whether the response is the gateway's own 4xx.
func (r *Record) isRefusal() bool {
	return r.Code != "" && r.Status >= fasthttp.StatusBadRequest && r.Status < eventcode.StatusClientLeft
}

// milliseconds converts d for an audit event. It never rounds a nonzero duration to 0, which the JSON would omit.
func milliseconds(d time.Duration) float64 {
	if d == 0 {
		return 0
	}
	return float64(max(1, d.Microseconds())) / 1000
}
