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

// Conn is a TCP connection that takes less CPU time than the one of package net:
//
//   - Its system calls never block, so it doesn't tell Go's scheduler about them.
//   - Moving a deadline to a later time costs nothing until the earlier one has passed.
//   - [Conn.SendAndWait] waits until the response has arrived, which saves a read that would find nothing.
//
// Setting a deadline may return nil on a closed connection. The next read or write returns the error.
type Conn struct {
	net.Conn // hides methods of *net.TCPConn, like ReadFrom, that would ignore postponed deadlines

	raw       rawConn
	in, out   direction
	sendState sendState
	attempt   func(fd uintptr) bool // the method value c.trySend, stored so that it's allocated only once
}

// New returns a Conn for c if that is a TCP connection, and c itself otherwise.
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

// rawConn gives access to the socket. Unlike the syscall.RawConn of package net, it respects postponed deadlines.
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

// wrap gives an error the same form that package net would.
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

// SendAndWait writes a request, and waits until a response arrives. If quiet is true, it first checks that the other side has
// neither closed the connection nor sent anything. If that check fails, it sends nothing and returns ErrNotQuiet.
// It notifies the observer as soon as it has written any byte.
func (c *Conn) SendAndWait(request []byte, quiet bool, observer SendObserver) (int, error) {
	s := &c.sendState
	*s = sendState{request: request, quiet: quiet, observer: observer}
	err := c.in.wait(c.attempt)
	s.request = nil
	s.observer = nil
	if s.hasTried {
		err = s.err // drop an error from waiting for the response, because the next read returns it again
	}
	return s.n, err
}

// sendState is the state of a call of SendAndWait.
type sendState struct {
	request  []byte
	quiet    bool
	observer SendObserver
	hasTried bool  // true once trySend has tried to send the request
	n        int   // bytes written
	err      error // error of the check or the write
}

// trySend is called twice. The first call comes when Go has begun to watch the socket, and sends the request. The second
// comes when the response has arrived. It reports whether the wait is over.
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

	if s.n, _ = transfer(unix.SYS_SENDTO, fd, s.request); s.n != len(s.request) { // usually the socket's buffer takes all of it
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

// direction is one direction of a connection.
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
	wanted    time.Time // the deadline that the caller has set
	armed     time.Time // the deadline that is set on the socket, which may be earlier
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

// try transfers what it can without waiting, and reports whether the transfer is complete. A write is complete when
// everything was sent, and a read as soon as it has received anything.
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

// wait calls attempt whenever the socket is ready, until it returns true or the deadline has passed.
func (d *direction) wait(attempt func(fd uintptr) bool) error {
	err := d.whenReady(attempt)
	for errors.Is(err, os.ErrDeadlineExceeded) && d.rearm() {
		err = d.whenReady(attempt)
	}
	return err
}

// setDeadline notes the deadline that the caller wants. It changes the socket's deadline only if the socket has none,
// or a later one.
func (d *direction) setDeadline(t time.Time) error {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()

	d.wanted = t
	isPostponed := !d.armed.IsZero() && !t.Before(d.armed)
	if t.IsZero() || isPostponed {
		return nil // if the armed deadline ever passes, rearm sets the wanted one
	}

	d.armed = t
	return d.arm(t)
}

// rearm sets the wanted deadline on the socket, after the armed one has passed. It reports whether there is time left.
func (d *direction) rearm() bool {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()
	if !d.wanted.IsZero() && !time.Now().Before(d.wanted) {
		return false
	}
	d.armed = d.wanted
	return d.arm(d.armed) == nil
}
