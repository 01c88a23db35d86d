package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Conn is a TCP connection that uses less CPU time than net.TCPConn:
//
//   - Its system calls never block, so it makes them without notifying the Go scheduler.
//   - Postponing a deadline costs nothing until the original deadline passes.
//   - [Conn.SendAndWait] waits for the response to arrive, saving a read that would return no data.
//
// Setting a deadline on a closed connection may return nil. The next read or write returns the error.
type Conn struct {
	net.Conn // hides methods of *net.TCPConn, like ReadFrom, that would ignore postponed deadlines

	raw       rawConn
	in, out   direction
	sendState sendState
	attempt   func(fd uintptr) bool // the method value c.trySend, stored so that it's allocated only once
}

// New wraps c in a Conn if it's a TCP connection, and returns it unchanged otherwise.
func New(c net.Conn) net.Conn {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return c
	}

	raw, _ := tcp.SyscallConn() // can't fail
	s := &Conn{Conn: c}
	s.raw = rawConn{raw, s}
	s.in = direction{call: unix.SYS_RECVFROM, whenReady: raw.Read, arm: tcp.SetReadDeadline}
	s.out = direction{call: unix.SYS_SENDTO, whenReady: raw.Write, arm: tcp.SetWriteDeadline}
	s.in.attempt = s.in.try
	s.out.attempt = s.out.try
	s.attempt = s.trySend
	return s
}

// NetConn returns the wrapped connection, as tls.Conn does.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// SyscallConn implements syscall.Conn.
func (c *Conn) SyscallConn() (syscall.RawConn, error) { return &c.raw, nil }

// rawConn provides raw access to the socket. Unlike the net package's implementation of syscall.RawConn, it respects
// postponed deadlines.
type rawConn struct {
	syscall.RawConn
	c *Conn
}

// Read implements syscall.RawConn.
func (r *rawConn) Read(f func(fd uintptr) bool) error { return r.c.in.wait(f) }

// Write implements syscall.RawConn.
func (r *rawConn) Write(f func(fd uintptr) bool) error { return r.c.out.wait(f) }

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	n, err := c.in.transfer(p)
	if n == 0 && err == nil && len(p) > 0 {
		return 0, io.EOF
	}
	return n, c.wrap("read", err)
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	n, err := c.out.transfer(p)
	return n, c.wrap("write", err)
}

// wrap wraps err in a *net.OpError, as the net package would.
func (c *Conn) wrap(op string, err error) error {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		e.Op = op // replaces "raw-read" or "raw-write"
		return e
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, errno)}
	}
	return err
}

// SendAndWait writes a request and waits for a response to arrive. If any bytes were written, it notifies the observer
// before waiting.
//
// If quiet is true, it first checks whether the peer has closed the connection or sent any data. In either case, it
// returns ErrNotQuiet without sending.
func (c *Conn) SendAndWait(request []byte, quiet bool, observer SendObserver) (int, error) {
	s := &c.sendState
	*s = sendState{request: request, quiet: quiet, observer: observer}
	err := c.in.wait(c.attempt)
	s.request = nil
	s.observer = nil
	if s.hasTried {
		err = s.err // ignore any error from the wait; the next read will return it
	}
	return s.n, err
}

// sendState holds the state of a SendAndWait call.
type sendState struct {
	request  []byte
	quiet    bool
	observer SendObserver
	hasTried bool  // true once trySend has tried to send the request
	n        int   // bytes written
	err      error // error from the quiet check or the write
}

// trySend is the callback that SendAndWait passes to the runtime's network poller. It reports whether the wait is over.
// The poller calls it once when it starts watching the socket, and that call sends the request. The poller calls it
// again when the response arrives.
func (c *Conn) trySend(fd uintptr) bool {
	s := &c.sendState
	if s.hasTried {
		return true
	}
	s.hasTried = true

	unread := poll(fd, readable)
	if unread && s.quiet {
		s.err = ErrNotQuiet
		return true
	}

	if s.n, _ = transfer(unix.SYS_SENDTO, fd, s.request); s.n != len(s.request) { // it usually all fits in the socket buffer
		s.n = max(s.n, 0)
		n, err := c.Write(s.request[s.n:]) // waits for space in the buffer, or returns the error
		s.n += n
		s.err = err
	}
	if s.n > 0 {
		s.observer.MarkSent()
	}

	// Don't wait after an error, or if there was something to read even before the request was sent.
	return unread || s.err != nil
}

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	// Set the write deadline first, so that both are set by the time the read deadline interrupts a read.
	return errors.Join(c.out.setDeadline(t), c.in.setDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.in.setDeadline(t) }

// SetWriteDeadline implements net.Conn.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.out.setDeadline(t) }

// direction is the read or write side of a connection.
type direction struct {
	call      uintptr                                   // the system call that transfers data
	whenReady func(attempt func(fd uintptr) bool) error // calls attempt whenever the socket is ready, until it returns true
	arm       func(time.Time) error                     // sets the real deadline

	transferring sync.Mutex
	data         []byte // the bytes still to send, or the space still to fill
	n            int    // bytes transferred
	errno        syscall.Errno
	attempt      func(fd uintptr) bool // the method value d.try, stored so that it's allocated only once

	deadlines sync.Mutex
	wanted    time.Time // deadline requested by the caller
	armed     time.Time // deadline actually set on the socket, which may be earlier
}

// transfer receives into p or sends p, and waits for the socket if necessary.
func (d *direction) transfer(p []byte) (int, error) {
	d.transferring.Lock()
	defer d.transferring.Unlock()

	d.data = p
	d.n = 0
	d.errno = 0
	err := d.wait(d.attempt)
	d.data = nil
	if err == nil && d.errno != 0 {
		err = d.errno
	}
	return d.n, err
}

// try transfers as much as it can without blocking and reports whether the transfer is complete. A write completes when
// all data has been sent; a read completes as soon as any data is received.
func (d *direction) try(fd uintptr) bool {
	for {
		n, errno := transfer(d.call, fd, d.data)
		if errno == syscall.EAGAIN {
			return false
		}
		if errno == syscall.EINTR {
			continue
		}
		if errno != 0 {
			d.errno = errno
			return true
		}

		d.n += n
		d.data = d.data[n:]
		if d.call == unix.SYS_RECVFROM || len(d.data) == 0 {
			return true
		}
	}
}

// wait calls the attempt function whenever the socket is ready. It stops when that function returns true or the deadline passes.
func (d *direction) wait(attempt func(fd uintptr) bool) error {
	err := d.whenReady(attempt)
	for errors.Is(err, os.ErrDeadlineExceeded) && d.rearm() {
		err = d.whenReady(attempt)
	}
	return err
}

// setDeadline records the caller's deadline. It applies the deadline to the socket only if the socket has none yet or
// the new one is earlier.
func (d *direction) setDeadline(t time.Time) error {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()

	d.wanted = t
	isPostponed := !d.armed.IsZero() && !t.Before(d.armed)
	if t.IsZero() || isPostponed {
		// Leave the socket's deadline as it is. If it expires, the rearm method replaces it with d.wanted.
		return nil
	}

	d.armed = t
	return d.arm(t)
}

// rearm is called when the socket's deadline fires. If the caller has since postponed or cleared its deadline, rearm
// applies that change to the socket. It reports whether any time remains.
func (d *direction) rearm() bool {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()
	if !d.wanted.IsZero() && !time.Now().Before(d.wanted) {
		return false
	}
	d.armed = d.wanted
	return d.arm(d.armed) == nil
}
