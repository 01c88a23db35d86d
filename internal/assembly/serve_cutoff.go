package assembly

import (
	"context"
	"time"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/wait"
)

// This file cancels requests that outlast the shutdown timeout. Streams are charged and audited when they end, so they
// must end before the records are closed. A request that is still unbilled at that point is recorded as a usage gap;
// see usage.Meter.Close.

const (
	cutOffTime         = 500 * time.Millisecond // how long to wait for all requests to end
	maxCutOffTime      = 5 * time.Second        // longest wait for pending charges and end events, if their number keeps falling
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

// cancelForwarded cancels forwarded requests, then resets stalled HTTP/2 connections, whose requests can't end
// otherwise. Canceling first makes their end events blame the shutdown rather than the client.
func (g *Gateway) cancelForwarded(clients *clientconn.Listener) {
	g.proxy.Cancel()
	clients.ResetStalledHTTP2(cutOffStall)
}

// unrecorded returns the number of pending charges and end events.
func (g *Gateway) unrecorded() int { return g.records.Usage.Unbilled() + g.proxy.OpenStreams() }

// waitWhileDecreasing blocks until count returns 0, count fails to decrease for stallTimeout, or ctx is done.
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

// closingStart returns the base time for the audit log's close deadlines. This is normally the shutdown deadline. If
// cutOff waited past it for charges or end events, it's the end of that wait, so that the last events still have time
// to be written.
func (g *Gateway) closingStart() time.Time {
	if end := g.cutOffEnd.Load(); end != nil && end.After(g.shutdownEnd()) {
		return *end
	}
	return g.shutdownEnd()
}
