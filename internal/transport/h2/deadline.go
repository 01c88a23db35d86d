package h2

import (
	"sync"
	"time"
)

var longAgo = time.Unix(1, 0)

// deadline is the deadline of one direction of a stream. It applies only while a read or a write waits, as on a socket.
// The deadlines of x/net differ: they would end a quiet event stream, and setting one after the handler has returned panics.
type deadline struct {
	interrupt func() // makes the waiting transfer fail, and all later ones

	mu        sync.Mutex
	at        time.Time // zero if there is no deadline
	isWaiting bool
	isFinal   bool // true once no transfer may begin anymore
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

// begin starts a transfer, and reports whether there is time for it. If so, call end afterwards.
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

// end ends a transfer, and reports whether it was interrupted.
func (d *deadline) end() (wasInterrupted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	d.isWaiting = false
	if d.timer != nil {
		d.timer.Stop()
	}
	return d.isFinal
}

// stop interrupts a transfer that waits, and allows no further one.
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
