// Package quotareset keeps clients from taking the end of a quota for the end of a failure.
//
// In a 503 or 413, the gateway leaves out its X-RateLimit-Reset if the reset is over a minute away, because some client
// libraries would wait until then before they retry. A Retry-After from the API is still passed on.
package quotareset

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

const header = "X-Ratelimit-Reset"

// year, in seconds, is longer than any quota's period, and less than any Unix time that a gateway sends. So the number
// shows its own unit, even if rate_limit_reset has changed since the request was counted.
const year = 366 * 24 * 60 * 60

// DropDistant removes the gateway's X-RateLimit-Reset from a 503 or a 413, if the reset is over a minute away. Client
// libraries like ky wait for it before they retry these statuses, which could take until next month.
func DropDistant(from *fasthttp.ResponseHeader, status int) { DropDistantCopy(from, from, status) }

// DropDistantCopy is DropDistant for a copy of the gateway's own headers, in which an app may have replaced the value.
func DropDistantCopy(from, own *fasthttp.ResponseHeader, status int) {
	if status != fasthttp.StatusServiceUnavailable && status != fasthttp.StatusRequestEntityTooLarge {
		return
	}

	reset, ok := resetOf(from)
	if !ok {
		return
	}

	left := reset - time.Now().Unix()
	if sent, ok := resetOf(own); ok && sent == reset && sent < year {
		left = sent
	}
	if left > 60 {
		from.Del(header)
	}
}

func resetOf(h *fasthttp.ResponseHeader) (reset int64, ok bool) {
	reset, err := strconv.ParseInt(string(h.Peek(header)), 10, 64)
	return reset, err == nil
}
