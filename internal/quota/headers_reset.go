package quota

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"
)

const resetHeader = "X-Ratelimit-Reset"

// yearInSeconds is the threshold for telling whether an X-RateLimit-Reset value is a duration or a Unix time. Every
// quota period is smaller, and every timestamp is larger. The rate_limit_reset setting can't answer that question,
// because it may have changed since the header was written.
const yearInSeconds = 366 * 24 * 60 * 60

// DropDistantReset removes the gateway's X-RateLimit-Reset from a 503 or 413 response if the reset is over a minute
// away. Client libraries like ky wait for the reset before retrying these statuses, which could take until next month.
// The API's own Retry-After is still forwarded.
func DropDistantReset(from *fasthttp.ResponseHeader, status int) {
	DropDistantResetInCopy(from, from, status)
}

// DropDistantResetInCopy is like DropDistantReset, but its first argument is a copy of the gateway's headers, in which
// the application may have replaced X-RateLimit-Reset. The second argument holds the gateway's original headers.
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
