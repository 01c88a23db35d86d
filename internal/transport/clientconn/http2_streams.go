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

// admitStream is admit for a stream. If the listener is full and no connection is idle, the stream waits, as a connection
// does in the system's backlog.
func (l *Listener) admitStream(ctx context.Context, c *Conn) bool {
	if ctx.Err() != nil { // the client has cancelled the request already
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

// waitingWeight returns for how many streams a waiting one counts. Its body may arrive meanwhile.
func waitingWeight(c *Conn) int { return 1 + c.stream.Unread()/uploadUnit }

// addWaiting changes the total weight of the waiting streams, and returns it.
func (l *Listener) addWaiting(weight int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.http2.waitingWeight += weight
	return l.http2.waitingWeight
}

// countStream counts a stream as a connection, if there is space for it.
func (l *Listener) countStream(c *Conn) countResult {
	l.mu.Lock()
	defer l.mu.Unlock()

	h := c.parent
	if h.isClosed {
		return refused
	}

	// This comes first, so that making space neither evicts the parent, nor counts it again.
	h.streams++
	h.conn.setIdleSince(isHandling)

	// The first stream counts instead of its parent, unless that is closing.
	if _, isCounted := l.open[h.conn]; isCounted && !h.isAlwaysCounted {
		l.remove(h.conn)
	} else if result := l.makeSpaceForStream(c.client); result != counted {
		l.endStream(h)
		return result
	}

	h.conn.idleSince.Store(isHandling) // cancels closeGracefully, because GOAWAY has promised a response for this stream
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

// evictWithBackoff is evictIdle, unless that has just failed. Streams are cheap to open, and the search is slow.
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

// endStream notes that a stream no longer counts. After its last one, the parent counts again, as an idle connection.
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
