package h2

import (
	"sync"
	"time"
)

var longAgo = time.Unix(1, 0)

// deadline is a stream's read or write deadline. As on a socket, it makes reads or writes fail but doesn't end an idle
// stream. x/net's own deadlines are unsuitable because they would end a quiet event stream. They also cause a panic if
// set after the handler returns.
type deadline struct {
	interrupt func() // fails the blocked transfer and all later ones

	mu        sync.Mutex
	at        time.Time // zero if there is no deadline
	isWaiting bool
	isFinal   bool // true once no more transfers are allowed
	timer     *time.Timer
}

func (d *deadline) set(t time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.at = t
	if d.isWaiting {
		d.arm()
	}
}

// begin starts a read or write and reports whether it may proceed. If so, the caller must call d.end afterwards.
func (d *deadline) begin() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isFinal || d.hasPassed() {
		return false
	}

	d.isWaiting = true
	d.arm()
	return true
}

// end finishes a transfer and reports whether it was interrupted.
func (d *deadline) end() (wasInterrupted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.isWaiting = false
	if d.timer != nil {
		d.timer.Stop()
	}
	return d.isFinal
}

// stop interrupts any blocked transfer and prevents new ones.
func (d *deadline) stop() {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.isFinal = true
	if d.isWaiting {
		d.interrupt()
	}
}

func (d *deadline) hasPassed() bool { return !d.at.IsZero() && time.Until(d.at) <= 0 }

func (d *deadline) arm() {
	switch {
	case d.at.IsZero():
	case d.timer == nil:
		d.timer = time.AfterFunc(time.Until(d.at), d.fire)
	default:
		d.timer.Reset(time.Until(d.at))
	}
}

func (d *deadline) fire() {
	d.mu.Lock()
	defer d.mu.Unlock()

	if d.isWaiting && d.hasPassed() {
		d.isFinal = true
		d.interrupt()
	}
}
