package quota

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

const resetHeader = "X-Ratelimit-Reset"

// yearInSeconds is larger than any quota period and smaller than any Unix time that a gateway sends. It therefore
// distinguishes durations from timestamps, even if rate_limit_reset has changed since the request was counted.
const yearInSeconds = 366 * 24 * 60 * 60

// DropDistantReset removes the gateway's X-RateLimit-Reset from a 503 or 413 response if the reset is over a minute
// away. Client libraries like ky wait for the reset before retrying these statuses, which could take until next month.
// The API's own Retry-After is still forwarded.
func DropDistantReset(from *fasthttp.ResponseHeader, status int) {
	DropDistantResetInCopy(from, from, status)
}

// DropDistantResetInCopy is like DropDistantReset, but operates on a copy of the gateway's headers in which the
// application may have replaced the value. own holds the originals.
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
