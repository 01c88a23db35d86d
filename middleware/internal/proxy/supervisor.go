package proxy

import (
	"cmp"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// The supervisor polls each exchange for a client disconnect. The interval grows from minPoll to maxPoll as the
// exchange ages. If the exchange holds a concurrency permit, the interval stays at minPoll, because the client's next
// request may be waiting for that permit.
const (
	minPoll = 200 * time.Millisecond
	maxPoll = time.Second
)

const warningEarlyCloses = "this upstream closes each connection without notice, so the gateway has stopped reusing them; " +
	"configure it to send Connection: close (in uWSGI, set add-header = Connection: close)"

// processStart is the epoch for exchange.deadline and exchange.writingSince.
var processStart = time.Now()

// expectResponse starts or restarts the response timeout. An upload pauses the timeout while it waits for the client.
func (x *exchange) expectResponse() {
	x.deadline.Store(int64(time.Since(processStart) + x.timeout.limit))
}

// exchanges is the list of in-flight exchanges.
type exchanges struct {
	mu  sync.Mutex
	all []*exchange
}

func (e *exchanges) add(x *exchange) {
	e.mu.Lock()
	defer e.mu.Unlock()
	x.index = len(e.all)
	e.all = append(e.all, x)
}

func (e *exchanges) remove(x *exchange) {
	e.mu.Lock()
	defer e.mu.Unlock()

	// Move the last exchange into the gap.
	last := len(e.all) - 1
	moved := e.all[last]
	moved.index = x.index
	e.all[x.index] = moved
	e.all[last] = nil
	e.all = e.all[:last]
}

// startedBefore returns the exchanges that started before t; see matching.
func (e *exchanges) startedBefore(t time.Time) []*exchange {
	return e.matching(func(x *exchange) bool { return x.started.Before(t) })
}

// matching returns the exchanges for which the matches function returns true. It sets their supervised flag, which
// prevents them from being recycled, so the caller can safely keep the pointers.
func (e *exchanges) matching(matches func(*exchange) bool) (found []*exchange) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, x := range e.all {
		if matches(x) {
			x.supervised = true
			found = append(found, x)
		}
	}
	return found
}

// supervise watches all exchanges, so that none needs a timer of its own. Most exchanges end before their first
// check. It also closes upstream connections that have been idle for too long, or that the upstream has closed.
func (p *Proxy) supervise() {
	interval := min(p.settings.UpstreamTimeout/10, p.settings.UpstreamIdleTimeout/4, minPoll)
	p.every(max(interval, time.Millisecond), func(now time.Time) {
		lastTick := now.Add(-interval)
		checkExchanges(p.exchanges.matching(func(x *exchange) bool { return x.hasPermits || x.started.Before(lastTick) }), now)

		for _, s := range p.routes().services {
			for _, address := range s.pool.FindEarlyCloses() {
				cmp.Or(p.Logger, slog.Default()).Warn(warningEarlyCloses, "upstream", address)
			}
			s.pool.Expire(p.settings.UpstreamIdleTimeout)
		}
	})
}

// every calls f once per interval until the proxy is closed.
func (p *Proxy) every(interval time.Duration, f func(now time.Time)) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-p.closed:
			return
		case <-ticker.C:
			f(time.Now())
		}
	}
}

// checkExchanges detects and handles upstream timeouts and client disconnects.
func checkExchanges(all []*exchange, now time.Time) {
	due := make([]*exchange, 0, len(all))
	conns := make([]net.Conn, 0, len(all))
	for _, x := range all {
		if x.isOverdue(now) {
			x.cancel(errResponseTimeout)
		} else if x.pollDue(now) {
			due = append(due, x)
			conns = append(conns, x.clientConn)
		}
	}

	// Check all connections in one batch to save system calls, then look closer at the few that may have closed.
	for i, mayHaveClosed := range socket.PeersMayHaveClosed(conns) {
		switch x := due[i]; {
		case !mayHaveClosed:
			x.seenOpen.Store(true)
		case !x.clientLeft():
		case x.isSendingBuffer():
			x.clientSeemsGone.Store(true)
		default:
			x.handleDisconnect()
		}
	}
}

// pollDue reports whether it's time to check the client. If so, it schedules the next check.
func (x *exchange) pollDue(now time.Time) bool {
	// Poll less often as the exchange ages. An exchange with a concurrency permit is polled on every tick instead.
	//
	// An HTTP/1.0 client is never polled before minPoll. A poll would mistake its half-close for a disconnect, and the
	// delay lets a fast response reach the client first.
	age := now.Sub(x.started)
	isOld := age >= minPoll
	isDue := isOld && !now.Before(x.nextPoll)
	if x.hasPermits {
		isDue = isOld || x.isHTTP11
	}
	if !isDue {
		return false
	}
	x.nextPoll = now.Add(min(max(minPoll, age/10), maxPoll))

	s := x.openStream.Load()
	return s == nil || s.webSocket == nil // a WebSocket detects disconnects through its own reads
}

// isOverdue reports whether the upstream has timed out. Once the response is streaming, only an abandoned exchange can time out.
func (x *exchange) isOverdue(now time.Time) bool {
	if x.streaming.Load() {
		since, isAbandoned := x.lifetime.Abandoned()
		return isAbandoned && now.Sub(since) > x.timeout.limit
	}

	deadline := x.deadline.Load()
	return deadline != 0 && int64(now.Sub(processStart)) > deadline
}

// clientLeft reports whether the client has disconnected. A half-closed client is still waiting for the response but
// looks the same as a disconnected one, so probeClient writes to it. If the client is gone, the write triggers a reset
// that the next check detects.
func (x *exchange) clientLeft() bool {
	streaming := x.streaming.Load()
	switch {
	case !socket.PeerClosed(x.clientConn):
		x.seenOpen.Store(true)
		return false
	case socket.Broken(x.clientConn):
		return true
	case x.halfClosed.Load():
		return false
	case streaming || !x.isHTTP11: // can't probe with an interim response, so assume a disconnect
		return true
	}

	x.halfClosed.Store(true)
	go x.probeClient()
	return false
}

// probeClient sends a harmless 100 Continue to find out whether the client is still connected. It does nothing if
// another write is in progress.
func (x *exchange) probeClient() {
	if x.writing.TryLock() {
		defer x.writing.Unlock()
		_ = x.clientConn.SetWriteDeadline(time.Now().Add(closeTimeout)) // the next poll shows whether it worked
		_, _ = io.WriteString(x.clientConn, "HTTP/1.1 100 Continue\r\n\r\n")
	}
}

// startStreaming lets the exchange continue after the handler returns. It records whether the client has already
// half-closed the connection; any later close is treated as a disconnect.
func (x *exchange) startStreaming() {
	if socket.PeerClosed(x.clientConn) {
		x.halfClosed.Store(true)
	}

	x.record.BeginStream(x.bill.costFollows(), x.discard)
	x.headersAt = x.elapsed()
	x.streaming.Store(true)
}
