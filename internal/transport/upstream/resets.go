package upstream

import (
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// NoteReset records that a request sent on c at about sentAt failed because of a reset. If the instance's address has
// moved to another machine, its idle connections all look healthy, and a request would fail on each of them too.
// NoteReset therefore closes those that have been idle for longer than c was.
//
// A single endpoint can also cause a reset, on purpose or by closing its connection without reading the body. NoteReset
// therefore acts only if c was sitting idle during an earlier reset, which is rare while other requests are succeeding.
//
// It closes connections at most once per maxAge, because they are replaced that often anyway. In between, it only makes
// the next request open a connection to replace c. Sequential requests then reuse that one, because Idle prefers the
// most recently used.
func (p *Pool) NoteReset(c *Conn, sentAt time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()

	i := c.instance
	if c.idleSince.After(i.resetAt) {
		i.resetAt = time.Now()
	}
	followsReset := c.IsReused() && sentAt.After(i.resetAt)
	if !followsReset {
		return
	}

	if time.Since(i.purgedAt) < maxAge {
		i.needsNew = true
		return
	}
	i.purgedAt = time.Now()
	p.closeOlder(c.AsReset())
}

// Reset describes a connection that was reset. The zero value means that no reset occurred.
type Reset struct {
	instance  *instance
	idleSince time.Time
}

// AsReset describes c for Pool.NoteRetrySuccess. Call it before Release.
func (c *Conn) AsReset() Reset { return Reset{c.instance, c.idleSince} }

// NoteRetrySuccess records that a request got a response when it was retried after r. This means that the connection
// was at fault, not the endpoint, so it closes the connections that have been idle for longer than that one.
func (p *Pool) NoteRetrySuccess(r Reset) {
	if r.instance == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.closeOlder(r)
}

func (p *Pool) closeOlder(r Reset) {
	// Keep connections that are visibly closed: no request fails on them, and they may help detect early closes.
	p.closeIdle(func(other *Conn) bool {
		return other.instance == r.instance && other.idleSince.Before(r.idleSince) && !socket.Readable(other.Conn)
	})
}
