package clientconn

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/transport/socket"
)

// This file budgets the process's file descriptors and memory. If the descriptors ran out, the gateway could neither
// accept connections from lock holders nor reconnect to its store. If the memory ran out, it would be killed.

// maxPublic caps the public listener's connection limit, regardless of the process's own limits.
const maxPublic = 16 << 10

// Memory is a process's memory limit and its budget for each connection, in bytes.
type Memory struct{ Limit, PerConnection int64 }

// memory is nil unless the program has declared a limit.
var memory atomic.Pointer[Memory]

// SetMemory makes the connection limits of gateways that are created later fit m. Nil removes the limit.
func SetMemory(m *Memory) { memory.Store(m) }

// connections returns how many public connections fit in m, which may be nil.
func (m *Memory) connections() int {
	if m == nil {
		return maxPublic
	}
	return int(max(1, min(maxPublic, m.Limit/m.PerConnection)))
}

// descriptors is how many files the process may open.
type descriptors int

func allDescriptors() descriptors { return descriptors(socket.MaxOpen()) }

func (d descriptors) public() int   { return max(1, min(maxPublic, int(d)/2)) }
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

// PublicLimit returns the connection limit of the public listener. The limit fits the memory given to [SetMemory], and
// leaves half of the process's file descriptors for everything else.
func PublicLimit() int { return min(allDescriptors().public(), memory.Load().connections()) }

// PublicAdvice tells an operator how to get more connections than [PublicLimit].
func PublicAdvice() string { return publicAdvice(allDescriptors(), memory.Load()) }

func publicAdvice(d descriptors, m *Memory) string {
	limit := min(d.public(), m.connections())
	if limit == maxPublic {
		return "add a gateway"
	}

	var steps []string
	if limit == m.connections() {
		steps = append(steps, fmt.Sprintf("raise the memory limit (now %s)", humanize.BinarySize(m.Limit)))
	}
	if limit == d.public() {
		steps = append(steps, d.advice())
	}
	return strings.Join(steps, " and ")
}

// UpstreamAdvice tells an operator how to get more connections than [UpstreamLimit].
func UpstreamAdvice() string { return allDescriptors().advice() }

func (d descriptors) advice() string { return fmt.Sprintf("raise the limit on open files (now %d)", d) }

// AdminLimit returns the connection limit of the admin listener, which is enough for monitoring.
func AdminLimit() int { return allDescriptors().admin() }

// RedirectLimit returns the connection limit of the redirect listener.
func RedirectLimit() int { return min(allDescriptors().redirect(), max(1, PublicLimit()/8)) }

// UpstreamLimit returns the limit on connections across all upstreams, including idle connections. Upstreams get the
// descriptors left over when all listeners are full.
func UpstreamLimit(hasRedirects bool) int { return allDescriptors().upstreams(hasRedirects) }
