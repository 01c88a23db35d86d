package request

import (
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// MaxFenceAge is how long a request may wait for the upstream before its fence is checked again.
const MaxFenceAge = 100 * time.Millisecond

// Fence holds the state of a fence check while the request is being counted.
type Fence struct {
	Read  lockcore.Command
	Token int64
	Lease *store.Decision // nil until the lock is read
}

// FenceReplyIsLate reports whether the store's last reply arrived after the expiry that it reported.
func (r *Record) FenceReplyIsLate() bool { return !r.FencedAt.Before(r.FencedUntil) }

// FenceJustConfirmed reports whether the store confirmed the fence recently enough to skip another check.
func (r *Record) FenceJustConfirmed() bool {
	if r.Continued { // after 100 Continue, the client decides when the body arrives, so always check again
		return false
	}
	isRecent := time.Since(r.FencedAt) < MaxFenceAge
	return isRecent && time.Now().Before(r.FencedUntil)
}
