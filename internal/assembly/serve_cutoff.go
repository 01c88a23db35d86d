package assembly

import (
	"context"
	"time"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/wait"
)

// This file cancels requests that outlast the shutdown timeout. A stream is billed and audited only when it ends, so it
// must end while the usage and audit records are still open. If a request is still unbilled when they close, the usage
// for that period is marked as incomplete; see usage.Meter.Close.

const (
	cutOffTime         = 500 * time.Millisecond // how long to wait for all requests to end
	maxCutOffTime      = 5 * time.Second        // maximum wait while requests are still being billed and audited
	cutOffPollInterval = 10 * time.Millisecond  // time between checks
	cutOffStall        = cutOffTime / 2         // how long an HTTP/2 connection may block writes before it's reset
)

// cutOff cancels forwarded requests and waits for them to be billed and audited.
func (g *Gateway) cutOff(clients *clientconn.Listener) {
	ctx, cancel := context.WithTimeout(context.Background(), maxCutOffTime)
	defer cancel()

	g.tracker.StopWaiting()
	if g.rateLimits.tracker != nil {
		g.rateLimits.tracker.StopWaiting()
	}

	g.awaitConnections(ctx, clients)
	if g.proxy == nil || g.unrecorded() == 0 {
		return
	}

	// A request that was already waiting on the store when it was canceled may take up to StoreTimeout to end.
	waitWhileDecreasing(ctx, max(cutOffTime, g.settings.StoreTimeout), func() int {
		g.cancelForwarded(clients)
		return g.unrecorded()
	})
	g.cutOffEnd.Store(new(time.Now()))
}

// awaitConnections cancels forwarded requests and waits up to cutOffTime for all connections to close, including those
// serving last-minute lock requests.
func (g *Gateway) awaitConnections(ctx context.Context, clients *clientconn.Listener) {
	ctx, cancel := context.WithTimeout(ctx, cutOffTime)
	defer cancel()

	for {
		if g.proxy != nil {
			g.cancelForwarded(clients) // cancel on every pass to catch requests that were still being admitted
		}
		if open, _ := clients.Stats(); open == 0 || !wait.Sleep(ctx, cutOffPollInterval) {
			break
		}
	}

	if g.proxy != nil {
		g.proxy.Drain(ctx) // an upstream request can outlive its client connection
	}
}

// cancelForwarded cancels forwarded requests and then resets stalled HTTP/2 connections. A reset is the only way to end
// the requests on such a connection. Canceling must come first so that the audit events name the shutdown as the cause,
// rather than the client.
func (g *Gateway) cancelForwarded(clients *clientconn.Listener) {
	g.proxy.Cancel()
	clients.ResetStalledHTTP2(cutOffStall)
}

// unrecorded returns the number of charges and end-of-stream audit events that have yet to be recorded.
func (g *Gateway) unrecorded() int { return g.records.Usage.Unbilled() + g.proxy.OpenStreams() }

// waitWhileDecreasing polls the count function until it returns 0. It gives up if ctx is done or if the count hasn't
// decreased within stallTimeout.
func waitWhileDecreasing(ctx context.Context, stallTimeout time.Duration, count func() int) {
	fewest := count()
	fellAt := time.Now()

	for fewest > 0 && time.Since(fellAt) < stallTimeout && wait.Sleep(ctx, cutOffPollInterval) {
		if left := count(); left < fewest {
			fewest = left
			fellAt = time.Now()
		}
	}
}

// closingStart returns the time from which the timeouts for closing the audit log are measured. This is normally the
// shutdown deadline. If cutOff was still waiting for billing or auditing at that deadline, closingStart returns the
// time when cutOff finished. That leaves time to write the last events.
func (g *Gateway) closingStart() time.Time {
	if end := g.cutOffEnd.Load(); end != nil && end.After(g.shutdownEnd()) {
		return *end
	}
	return g.shutdownEnd()
}
