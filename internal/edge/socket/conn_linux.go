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
//   - Postponing a deadline costs nothing until the old one has passed.
//   - [Conn.Ask] reads a response only when there is one.
//
// Setting a deadline may return nil on a closed connection. The next read or write returns the error.
type Conn struct {
	net.Conn // hides methods of *net.TCPConn, like ReadFrom, that would ignore postponed deadlines

	raw      rawConn
	in, out  direction
	question question
	attempt  func(fd uintptr) bool // ask, allocated only once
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
	s.in.attempt, s.out.attempt, s.attempt = s.in.try, s.out.try, s.ask
	return s
}

// NetConn returns the wrapped connection, as tls.Conn does.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// SyscallConn implements syscall.Conn.
func (c *Conn) SyscallConn() (syscall.RawConn, error) { return &c.raw, nil }

// rawConn is the socket. Unlike the one of package net, it respects postponed deadlines.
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

// wrap describes an error as package net does.
func (c *Conn) wrap(op string, err error) error {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		e.Op = op // not "raw-read"
		return e
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, errno)}
	}
	return err
}

// Ask writes a request, and waits until a response arrives. With quiet, it first makes sure that the other
// side has neither closed the connection nor sent anything. Otherwise it sends nothing and returns ErrNotQuiet.
// It tells the witness as soon as any byte is written.
func (c *Conn) Ask(request []byte, quiet bool, witness Witness) (int, error) {
	q := &c.question
	*q = question{request: request, quiet: quiet, witness: witness}
	err := c.in.wait(c.attempt)
	q.request = nil
	q.witness = nil
	if q.asked {
		err = q.err // if waiting has failed, the next read does too
	}
	return q.n, err
}

// question is the state of a call of Ask.
type question struct {
	request []byte
	quiet   bool
	witness Witness
	asked   bool
	n       int
	err     error
}

// ask is called when the system has begun to watch for a response, and again when there is one.
func (c *Conn) ask(fd uintptr) bool {
	q := &c.question
	if q.asked {
		return true
	}
	q.asked = true
	unread := poll(fd, readable)
	if unread && q.quiet {
		q.err = ErrNotQuiet
		return true
	}
	if q.n, _ = transfer(unix.SYS_SENDTO, fd, q.request); q.n != len(q.request) { // usually, there's room for all of it
		q.n = max(q.n, 0)
		n, err := c.Write(q.request[q.n:]) // waits, or returns the error
		q.n, q.err = q.n+n, err
	}
	if q.n > 0 {
		q.witness.MarkSent()
	}
	return unread || q.err != nil
}

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	return errors.Join(c.out.setDeadline(t), c.in.setDeadline(t)) // so both are set when a read returns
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
	data         []byte // left to transfer
	n            int    // bytes transferred
	errno        syscall.Errno
	attempt      func(fd uintptr) bool // try, allocated only once

	deadlines     sync.Mutex
	wanted, armed time.Time // the deadline, and the real one, which may be earlier
}

func (d *direction) transfer(p []byte) (int, error) {
	d.transferring.Lock()
	defer d.transferring.Unlock()
	d.data, d.n, d.errno = p, 0, 0
	err := d.wait(d.attempt)
	d.data = nil
	if err == nil && d.errno != 0 {
		err = d.errno
	}
	return d.n, err
}

// try transfers what it can without waiting. It reports whether the transfer is complete: a write when
// everything was sent, a read as soon as there was something.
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

func (d *direction) setDeadline(t time.Time) error {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()
	d.wanted = t
	if t.IsZero() || !d.armed.IsZero() && !t.Before(d.armed) {
		return nil // rearm does the rest, if it's ever needed
	}
	d.armed = t
	return d.arm(t)
}

// rearm sets the real deadline again after it has passed. It reports whether there is time left.
func (d *direction) rearm() bool {
	d.deadlines.Lock()
	defer d.deadlines.Unlock()
	if !d.wanted.IsZero() && !time.Now().Before(d.wanted) {
		return false
	}
	d.armed = d.wanted
	return d.arm(d.armed) == nil
}
