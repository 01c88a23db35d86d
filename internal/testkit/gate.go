package testkit

import "sync"

// GatedLog is a log whose writes block until Open is called, like a pipe that nobody is reading.
type GatedLog struct {
	Log

	blocked, opened chan struct{}
	block, open     func()
}

// NewGatedLog returns a GatedLog that initially blocks writes.
func NewGatedLog() *GatedLog {
	l := &GatedLog{blocked: make(chan struct{}), opened: make(chan struct{})}
	l.block = sync.OnceFunc(func() { close(l.blocked) })
	l.open = sync.OnceFunc(func() { close(l.opened) })
	return l
}

// Write implements io.Writer.
func (l *GatedLog) Write(p []byte) (int, error) {
	l.block()
	<-l.opened
	return l.Log.Write(p)
}

// Blocked returns a channel that is closed when the first write begins.
func (l *GatedLog) Blocked() <-chan struct{} { return l.blocked }

// Open unblocks all writes. Calling it again has no effect.
func (l *GatedLog) Open() { l.open() }
