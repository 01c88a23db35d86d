package quota

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

const resetHeader = "X-Ratelimit-Reset"

// yearInSeconds is longer than any quota's period, and less than any Unix time that a gateway sends. So the number
// shows its own unit, even if rate_limit_reset has changed since the request was counted.
const yearInSeconds = 366 * 24 * 60 * 60

// DropDistantReset removes the gateway's X-RateLimit-Reset from a 503 or a 413, if the reset is over a minute away. Client
// libraries like ky wait for it before they retry these statuses, which could take until next month. A Retry-After
// from the API is still passed on.
func DropDistantReset(from *fasthttp.ResponseHeader, status int) {
	DropDistantResetInCopy(from, from, status)
}

// DropDistantResetInCopy is DropDistantReset for a copy of the gateway's own headers, in which an app may have replaced the value.
func DropDistantResetInCopy(from, own *fasthttp.ResponseHeader, status int) {
	if status != fasthttp.StatusServiceUnavailable && status != fasthttp.StatusRequestEntityTooLarge {
		return
	}

	reset, ok := resetOf(from)
	if !ok {
		return
	}

	left := reset - time.Now().Unix()
	if sent, ok := resetOf(own); ok && sent == reset && sent < yearInSeconds {
		left = sent
	}
	if left > 60 {
		from.Del(resetHeader)
	}
}

func resetOf(h *fasthttp.ResponseHeader) (reset int64, ok bool) {
	reset, err := strconv.ParseInt(string(h.Peek(resetHeader)), 10, 64)
	return reset, err == nil
}
