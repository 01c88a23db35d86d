package proxy

import (
	"strconv"

	"github.com/project-locks/gateway/middleware"
)

// A request with a fence is forwarded only while its sender holds the lock that it names. The upstream then gets both
// of these headers.
const (
	HeaderFence        = middleware.HeaderFence
	HeaderFenceExpires = "X-Volcano-Fence-Expires" // the time at which the lease ends
)

func (x *exchange) appendFence(b []byte) []byte {
	if r := x.record; !r.FencedUntil.IsZero() {
		b = appendHeader(b, HeaderFence, r.LockKey+"="+strconv.FormatInt(r.Fence, 10))
		b = appendHeader(b, HeaderFenceExpires, r.ExpiresAt)
	}
	return b
}
