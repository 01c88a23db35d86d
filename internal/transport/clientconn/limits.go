package clientconn

import "github.com/project-locks/gateway/internal/transport/socket"

// This file divides the process's file descriptors. If they ran out, the gateway could neither accept a holder's
// connection nor reconnect to its store.

// MaxPublic is the highest connection limit of the public listener, however many files the process may open.
const MaxPublic = 16 << 10

// descriptors is how many files the process may open.
type descriptors int

func allDescriptors() descriptors { return descriptors(socket.MaxOpen()) }

func (d descriptors) public() int   { return max(1, min(MaxPublic, int(d)/2)) }
func (d descriptors) admin() int    { return max(1, min(64, int(d)/8)) }
func (d descriptors) redirect() int { return max(1, min(1024, d.public()/8)) }

// spare is for the stores, the logs, DNS, key sets and the runtime. A gateway with one Redis uses about 25.
func (d descriptors) spare() int { return 32 + int(d)/32 }

func (d descriptors) upstreams(hasRedirects bool) int {
	left := int(d) - d.public() - maxClosing(d.public()) - d.admin() - d.spare()
	if hasRedirects {
		left -= d.redirect()
	}
	return max(1, left)
}

// maxClosing is how many evicted HTTP/2 connections may still be open, beyond a listener's limit.
func maxClosing(limit int) int { return limit / 16 }

// PublicLimit returns the connection limit of the public listener. Each connection takes about 40 KB. The limit leaves
// half of the process's file descriptors for everything else.
func PublicLimit() int { return allDescriptors().public() }

// AdminLimit returns the connection limit of the admin listener, which is enough for monitoring.
func AdminLimit() int { return allDescriptors().admin() }

// RedirectLimit returns the connection limit of the redirect listener.
func RedirectLimit() int { return allDescriptors().redirect() }

// UpstreamLimit returns how many connections all upstreams together may have, including idle ones. They get the
// descriptors that are left when all listeners are full.
func UpstreamLimit(hasRedirects bool) int { return allDescriptors().upstreams(hasRedirects) }
