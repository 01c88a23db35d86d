package clientconn

import (
	"crypto/tls"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/edge/h2"
	"github.com/project-locks/gateway/internal/edge/socket"
)

const (
	// maxClientCarriers is how many connections of one client may use HTTP/2.
	maxClientCarriers = 64

	// farewellTime is how long an idle carrier stays open after its GOAWAY, at least.
	farewellTime = 100 * time.Millisecond
)

// carrier is a connection that uses HTTP/2. Each of its streams counts as a connection, and the carrier itself counts only
// while it has none. So a request always counts once, and the first one on a connection never has to wait.
type carrier struct {
	conn      *Conn
	secure    *tls.ConnectionState // nil without TLS
	isSurplus bool                 // true if it counts even while it has streams; see isCrowded

	writingSince atomic.Int64 // the clock() at which its current write began; 0 if there is none

	// The listener's mutex guards these.
	protocol *h2.Conn // nil during the TLS handshake
	streams  int      // number of its streams that count as connections
	isClosed bool
}

// isCrowded reports whether further carriers would exceed the memory of a full listener. With TLS and one request, a carrier
// takes half as much again as an HTTP/1.1 connection. So further clients get HTTP/1.1, and the carrier of a client that doesn't
// speak that counts beside its streams.
func (l *Listener) isCrowded() bool { return l.TLS != nil && len(l.http2.carriers) >= l.limit/4 }

// addCarrier reports whether a connection may use HTTP/2. If so, it counts as a carrier until it's closed.
func (l *Listener) addCarrier(c *Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if c.client.IsValid() {
		if l.http2.clientCarriers[c.client] >= maxClientCarriers {
			l.warnAboutCarriers(c)
			return false
		}
		l.http2.clientCarriers[c.client]++
	}

	c.carrier = &carrier{conn: c, isSurplus: l.isCrowded()}
	l.http2.carriers[c.carrier] = struct{}{}
	return true
}

// warnAboutCarriers logs that a client gets no further HTTP/2 connection, at most once per warnPause.
func (l *Listener) warnAboutCarriers(c *Conn) {
	if isWarningDue(&l.warned) {
		l.Logger.Warn("refusing HTTP/2: this client has too many HTTP/2 connections; if it's a load balancer, declare it: "+DeclareBalancer,
			"client", c.client.String(), "connections", maxClientCarriers)
	}
}

// warnAboutStall logs that the carrier was closed because it made no progress, at most once per warnPause for all carriers.
func (k *carrier) warnAboutStall(reason string) {
	l := k.conn.listener
	l.mu.Lock()
	isDue := isWarningDue(&l.http2.warnedStall)
	l.mu.Unlock()

	if isDue {
		l.Logger.Warn("closed a stalled HTTP/2 connection with all its streams: either the client doesn't read, or the gateway needs more CPU time",
			"client", k.conn.client.String(), "reason", reason)
	}
}

func (l *Listener) beginCarrying(k *carrier, protocol *h2.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	k.protocol = protocol
}

// removeCarrier forgets a carrier that was closed. Calling it again does nothing.
func (l *Listener) removeCarrier(k *carrier) {
	if _, isKnown := l.http2.carriers[k]; !isKnown {
		return
	}

	k.isClosed = true
	delete(l.http2.carriers, k)
	if client := k.conn.client; client.IsValid() {
		l.http2.clientCarriers[client]--
		if l.http2.clientCarriers[client] == 0 {
			delete(l.http2.clientCarriers, client)
		}
	}
}

// sendGoAway sends GOAWAY on all carriers, busy or not.
func (l *Listener) sendGoAway() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for k := range l.http2.carriers {
		if k.protocol != nil {
			k.protocol.GoAway()
		}
	}
}

// dismiss begins to close an idle connection with GOAWAY, which tells the client which requests it may send again. It
// returns false if the connection has to be closed without that.
func (l *Listener) dismiss(c *Conn) bool {
	k := c.carrier
	if k == nil || k.protocol == nil {
		return false
	}

	// A dismissed carrier still has a file descriptor and memory, which a flood of connections must not multiply.
	if tooMany := l.http2.dismissed > maxDismissed(l.limit); tooMany && !l.retired.Load() {
		return false
	}

	l.http2.dismissed++
	k.protocol.GoAway()
	go l.closeDismissed(k, k.protocol)
	return true
}

// closeDismissed closes a dismissed carrier when its client has received all responses, or after lingerTime. The carrier stays
// open if a request has crossed its GOAWAY.
func (l *Listener) closeDismissed(k *carrier, protocol *h2.Conn) {
	for waited := time.Duration(0); waited < lingerTime; waited += farewellTime {
		time.Sleep(farewellTime)
		if !protocol.HasStreams() && !socket.HasUnsent(k.conn) {
			break
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.http2.dismissed--
	if k.conn.idleSince.Load() == isClosing {
		k.isClosed = true
		go k.conn.Conn.Close() //nolint:errcheck // there is nothing to do if it fails
	}
}
