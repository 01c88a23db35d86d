package clientconn

import (
	"context"
	"net/netip"
	"time"

	"github.com/project-locks/gateway/internal/wait"
)

// placement is the result of an attempt to count a stream as a connection.
type placement int

const (
	placed placement = iota
	refused
	listenerIsFull
)

// admitStream is admit for a stream. If the listener is full and no connection is idle, the stream waits, as a connection
// does in the system's backlog.
func (l *Listener) admitStream(ctx context.Context, c *Conn) bool {
	if ctx.Err() != nil { // the client has cancelled the request already
		return false
	}
	if result := l.placeStream(c); result != listenerIsFull {
		return result == placed
	}

	weight := waitingWeight(c)
	defer l.addWaiting(-weight)
	if l.addWaiting(weight) > max(l.limit/4, weight) {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	for wait.Sleep(ctx, acceptPause) {
		if result := l.placeStream(c); result != listenerIsFull {
			return result == placed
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

// placeStream counts a stream as a connection, if there is space for it.
func (l *Listener) placeStream(c *Conn) placement {
	l.mu.Lock()
	defer l.mu.Unlock()

	k := c.carriedBy
	if k.isClosed {
		return refused
	}

	// This comes first, so that making space neither evicts the carrier, nor counts it again.
	k.streams++
	k.conn.setIdleSince(isHandling)

	// The first stream takes the place of its carrier, unless that was dismissed.
	if _, isCounted := l.open[k.conn]; isCounted && !k.isSurplus {
		l.remove(k.conn)
	} else if result := l.makeSpaceForStream(c.client); result != placed {
		l.endStream(k)
		return result
	}

	k.conn.idleSince.Store(isHandling) // takes back a dismissal, because GOAWAY has promised a response for this stream
	_, carrierCounts := l.open[k.conn]
	k.conn.setBusy(carrierCounts)

	l.add(c)
	return placed
}

func (l *Listener) makeSpaceForStream(client netip.Addr) placement {
	for l.openOf(client) >= l.share() {
		if !l.evictUnlessTried(client, &l.http2.triedShare) {
			l.warn(client)
			return refused
		}
	}

	for len(l.open) >= l.limit {
		if !l.evictUnlessTried(netip.Addr{}, &l.http2.triedAll) {
			return listenerIsFull
		}
	}
	return placed
}

// evictUnlessTried is evictIdle, unless that has just failed. Streams are cheap to open, and the search is slow.
func (l *Listener) evictUnlessTried(client netip.Addr, failedAt *int64) bool {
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

// endStream notes that a stream no longer counts. After its last one, the carrier counts again, as an idle connection.
func (l *Listener) endStream(k *carrier) {
	k.streams--
	if k.streams > 0 || k.isClosed {
		return
	}

	isDismissed := !k.conn.setIdleSince(clock())
	if _, isCounted := l.open[k.conn]; !isCounted && !isDismissed {
		l.add(k.conn)
	}
}
