package console

import (
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

// A lease is overdue once overduePercent of its TTL has elapsed. Holders normally renew after a third of the TTL.
const overduePercent = 60

// shortTTL is the longest TTL for which the holder is assumed to renew its lease. A holder that chose a longer TTL may
// never intend to renew.
const shortTTL = time.Minute

// Lease is a snapshot of a lock's current lease.
type Lease struct {
	lockcore.Result
	At  time.Time     // when the lease was read, on the store's clock
	TTL time.Duration // TTL of the last acquire or renewal; 0 if the history doesn't have it
}

// HeldFor returns how long the holder has had the lock.
func (l Lease) HeldFor() time.Duration { return l.At.Sub(l.AcquiredAt) }

// Left returns the time until the lease ends.
func (l Lease) Left() time.Duration { return max(0, l.ExpiresAt.Sub(l.At)) }

// LeftPercent returns how much of the TTL is left. If the TTL isn't known, it assumes that the lease
// was never renewed.
func (l Lease) LeftPercent() int {
	ttl := l.TTL
	if ttl == 0 {
		ttl = l.ExpiresAt.Sub(l.AcquiredAt)
	}
	return min(100, int(100*l.Left()/max(ttl, time.Millisecond)))
}

// Renewed reports whether the holder is known to have renewed the lease.
func (l Lease) Renewed() bool {
	return l.TTL > 0 && l.ExpiresAt.Sub(l.AcquiredAt) > l.TTL
}

// SinceRenewal returns how long ago the holder acquired or renewed the lease.
func (l Lease) SinceRenewal() time.Duration { return max(0, l.TTL-l.Left()) }

// Overdue reports whether the holder should have renewed the lease by now.
func (l Lease) Overdue() bool {
	isShort := l.TTL > 0 && l.TTL <= shortTTL
	expectsRenewal := isShort || l.Renewed()
	return expectsRenewal && l.LeftPercent() < 100-overduePercent
}

// Ended reports whether the lease has ended, but the lock isn't free yet.
func (l Lease) Ended() bool { return !l.Reserved() && !l.At.Before(l.ExpiresAt) }

// learnTTL copies the TTL from the event if the event is an acquire or renewal of this lease. It reports whether it
// copied the TTL. The event may be nil.
func (l *Lease) learnTTL(e *audit.Entry) bool {
	if e == nil || !e.Extends() || e.FencingToken != l.FencingToken {
		return false
	}
	l.TTL = e.TTL()
	return true
}
