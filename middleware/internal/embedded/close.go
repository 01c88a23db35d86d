package embedded

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/wait"
)

const closePollInterval = 10 * time.Millisecond // how often Close checks whether the host's requests have finished

// hostRequests counts the guarded requests that have yet to be billed and audited, so that Close can wait for them.
type hostRequests struct {
	isClosed atomic.Bool
	count    atomic.Int64
}

// add counts a request and returns true, unless the gateway is closed.
func (h *hostRequests) add() bool {
	h.count.Add(1) // first, so that Close can't miss a request that it hasn't stopped
	if h.isClosed.Load() {
		h.count.Add(-1)
		return false
	}
	return true
}

// close refuses new requests and waits for the running ones until ctx is done.
func (h *hostRequests) close(ctx context.Context) {
	h.isClosed.Store(true)
	for h.count.Load() > 0 && ctx.Err() == nil {
		wait.Sleep(ctx, closePollInterval)
	}
}

// uncount tells Close that it needn't wait for the request. Only the first call has an effect.
func (g *guardedRequest) uncount() {
	if g.isCounted {
		g.isCounted = false
		g.first.shared.requests.count.Add(-1)
	}
}

// Close makes the guards refuse new requests, waits for the running ones until ctx is done, and ends the open streams.
// Call it before closing the store and the audit log.
func (e Handlers) Close(ctx context.Context) {
	e.shared.requests.close(ctx)
	e.endStreams()
}

// HasRunningHandlers reports whether the host's handlers are at work on a guarded request. A response that is merely
// being sent doesn't count.
func (e Handlers) HasRunningHandlers() bool { return e.shared.running.Load() > 0 }

// StoppingKey is the key of a request's user value: a channel that is closed when the host stops accepting connections.
// A server sets it if it closes the request's Done channel only later.
type StoppingKey struct{}

// stoppingOf returns a channel that is closed when the host's lock waiters and resumable streams must go elsewhere.
func stoppingOf(host *fasthttp.RequestCtx) <-chan struct{} {
	stopping, ok := host.UserValue(StoppingKey{}).(chan struct{})
	if !ok && hasServer(host) {
		return host.Done()
	}
	return stopping
}
