package clientconn

import "github.com/project-locks/gateway/internal/transport/socket"

// This file budgets the process's file descriptors. If they ran out, the gateway could neither accept connections from
// lock holders nor reconnect to its store.

// MaxPublic caps the public listener's connection limit, regardless of how many files the process may open.
const MaxPublic = 16 << 10

// descriptors is how many files the process may open.
type descriptors int

func allDescriptors() descriptors { return descriptors(socket.MaxOpen()) }

func (d descriptors) public() int   { return max(1, min(MaxPublic, int(d)/2)) }
func (d descriptors) admin() int    { return max(1, min(64, int(d)/8)) }
func (d descriptors) redirect() int { return max(1, min(1024, d.public()/8)) }

// spare returns the number of descriptors set aside for stores, logs, DNS, key sets and the runtime. A gateway with one
// Redis server uses about 25.
func (d descriptors) spare() int { return 32 + int(d)/32 }

func (d descriptors) upstreams(hasRedirects bool) int {
	left := int(d) - d.public() - maxClosing(d.public()) - d.admin() - d.spare()
	if hasRedirects {
		left -= d.redirect()
	}
	return max(1, left)
}

// maxClosing returns how many evicted HTTP/2 connections may be closing gracefully at a time. They don't count toward
// the listener's limit.
func maxClosing(limit int) int { return limit / 16 }

// PublicLimit returns the connection limit of the public listener. Each connection takes about 40 KB. The limit leaves
// half of the process's file descriptors for everything else.
func PublicLimit() int { return allDescriptors().public() }

// AdminLimit returns the connection limit of the admin listener, which is enough for monitoring.
func AdminLimit() int { return allDescriptors().admin() }

// RedirectLimit returns the connection limit of the redirect listener.
func RedirectLimit() int { return allDescriptors().redirect() }

// UpstreamLimit returns the limit on connections across all upstreams, including idle connections. Upstreams get the
// descriptors left over when all listeners are full.
func UpstreamLimit(hasRedirects bool) int { return allDescriptors().upstreams(hasRedirects) }
