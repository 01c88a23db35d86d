package console

import (
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

// Holders renew after a third of the TTL. A lease is overdue when this much of its TTL has passed.
const overduePercent = 60

// shortTTL is the longest TTL with which we expect every holder to renew its lease.
const shortTTL = time.Minute

// Lease is a current lease.
type Lease struct {
	lockcore.Result
	At  time.Time     // on the store's clock
	TTL time.Duration // of the last extension; 0 if the history doesn't have it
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

// LastSign returns how long ago the holder acquired or renewed the lease.
func (l Lease) LastSign() time.Duration { return max(0, l.TTL-l.Left()) }

// Overdue reports whether the holder should have renewed the lease by now.
func (l Lease) Overdue() bool {
	return (l.Renewed() || l.TTL > 0 && l.TTL <= shortTTL) && l.LeftPercent() < 100-overduePercent
}

// Ended reports whether the lease has ended, but the lock isn't free yet.
func (l Lease) Ended() bool { return !l.Reserved() && !l.At.Before(l.ExpiresAt) }

// learnTTL takes the TTL from an event, which may be nil. It reports whether the event extended this lease.
func (l *Lease) learnTTL(e *audit.Entry) bool {
	if e == nil || !e.Extends() || e.FencingToken != l.FencingToken {
		return false
	}
	l.TTL = e.TTL()
	return true
}
