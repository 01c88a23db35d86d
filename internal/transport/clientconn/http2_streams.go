package clientconn

import (
	"context"
	"net/netip"
	"time"

	"github.com/project-locks/gateway/internal/wait"
)

// countResult is the result of an attempt to count a stream as a connection.
type countResult int

const (
	counted countResult = iota
	refused
	listenerIsFull
)

// admitStream is the equivalent of l.admit for an HTTP/2 stream. If the listener is full and no connection is idle, the
// stream waits, much as a connection would in the accept backlog.
func (l *Listener) admitStream(ctx context.Context, c *Conn) bool {
	if ctx.Err() != nil { // the client already cancelled the request
		return false
	}
	if result := l.countStream(c); result != listenerIsFull {
		return result == counted
	}

	weight := waitingWeight(c)
	defer l.addWaiting(-weight)
	if l.addWaiting(weight) > max(l.limit/4, weight) {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	for wait.Sleep(ctx, acceptPause) {
		if result := l.countStream(c); result != listenerIsFull {
			return result == counted
		}
	}
	return false
}

// waitingWeight estimates the memory cost of a waiting stream. The stream itself weighs 1. Each uploadUnit of request
// body that may be buffered during the wait adds 1 more.
func waitingWeight(c *Conn) int { return 1 + c.stream.Unread()/uploadUnit }

// addWaiting adds to the total weight of waiting streams and returns the new total.
func (l *Listener) addWaiting(weight int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.http2.waitingWeight += weight
	return l.http2.waitingWeight
}

// countStream counts a stream toward the connection limit if there is capacity for it.
func (l *Listener) countStream(c *Conn) countResult {
	l.mu.Lock()
	defer l.mu.Unlock()

	h := c.parent
	if h.isClosed {
		return refused
	}

	// Mark the parent connection as in use first. Otherwise the evictions below could close it, or count it as an idle
	// connection again.
	h.streams++
	h.conn.setIdleSince(isHandling)

	// The first stream replaces its parent connection in the count, so it needs no extra space. This doesn't apply if
	// the parent is closing or has isAlwaysCounted set.
	if _, isCounted := l.open[h.conn]; isCounted && !h.isAlwaysCounted {
		l.remove(h.conn)
	} else if result := l.makeSpaceForStream(c.client); result != counted {
		l.endStream(h)
		return result
	}

	h.conn.idleSince.Store(isHandling) // cancel any graceful close: this stream arrived before GOAWAY and must be served
	_, isParentCounted := l.open[h.conn]
	h.conn.setBusy(isParentCounted)

	l.add(c)
	return counted
}

func (l *Listener) makeSpaceForStream(client netip.Addr) countResult {
	for l.openOf(client) >= l.share() {
		if !l.evictWithBackoff(client, &l.http2.clientEvictFailedAt) {
			l.warn(client)
			return refused
		}
	}

	for len(l.open) >= l.limit {
		if !l.evictWithBackoff(netip.Addr{}, &l.http2.anyEvictFailedAt) {
			return listenerIsFull
		}
	}
	return counted
}

// evictWithBackoff calls evictIdle, unless an earlier call failed less than acceptPause ago. Without the backoff, a
// client could cheaply open many streams and trigger a slow search for idle connections with each one.
func (l *Listener) evictWithBackoff(client netip.Addr, failedAt *int64) bool {
	hasJustFailed := *failedAt != 0 && time.Duration(clock()-*failedAt) < acceptPause
	if hasJustFailed {
		return false
	}

	if l.evictIdle(client) {
		return true
	}
	*failedAt = clock()
	return false
}

// endStream decrements h's stream count. When the last stream ends, h is counted again as an idle connection.
func (l *Listener) endStream(h *http2Conn) {
	h.streams--
	if h.streams > 0 || h.isClosed {
		return
	}

	isGoingAway := !h.conn.setIdleSince(clock())
	if _, isCounted := l.open[h.conn]; !isCounted && !isGoingAway {
		l.add(h.conn)
	}
}
