package assembly

import (
	"context"
	"time"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/wait"
)

// This file ends the requests that have outlasted the shutdown timeout. A stream is charged and audited when it ends, so
// that has to happen before the records are closed. If a request is still unbilled then, the usage gets a gap; see
// usage.Meter.Close.

const (
	cutOffTime         = 500 * time.Millisecond // time for all requests to end
	maxCutOffTime      = 5 * time.Second        // the same for those with a bill or an end event, while they become fewer
	cutOffPollInterval = 10 * time.Millisecond  // time between two checks
	cutOffStall        = cutOffTime / 2         // time for which an HTTP/2 connection may accept no data
)

// cutOff cancels the forwarded requests, and waits until they're billed and audited.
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

	// A request that was already waiting for the store at the cut-off needs up to the store's timeout.
	waitWhileDecreasing(ctx, max(cutOffTime, g.settings.StoreTimeout), func() int {
		g.cancelForwarded(clients)
		return g.unrecorded()
	})
	g.cutOffEnd.Store(new(time.Now()))
}

// awaitConnections cancels the forwarded requests, and waits until all connections are closed, for at most cutOffTime. That
// includes those of lock requests that have arrived at the last moment.
func (g *Gateway) awaitConnections(ctx context.Context, clients *clientconn.Listener) {
	ctx, cancel := context.WithTimeout(ctx, cutOffTime)
	defer cancel()

	for {
		if g.proxy != nil {
			g.cancelForwarded(clients) // again each time, because a request that was still being admitted may have begun its exchange
		}
		if open, _ := clients.Stats(); open == 0 || !wait.Sleep(ctx, cutOffPollInterval) {
			break
		}
	}

	if g.proxy != nil {
		g.proxy.Drain(ctx) // an exchange can outlast its connection
	}
}

// cancelForwarded cancels the forwarded requests. Those on a stalled HTTP/2 connection can end only with that connection. It's
// reset afterwards, so that their end events name the shutdown and not the client.
func (g *Gateway) cancelForwarded(clients *clientconn.Listener) {
	g.proxy.Cancel()
	clients.ResetStalledHTTP2(cutOffStall)
}

// unrecorded returns the number of charges and end events that are still to come.
func (g *Gateway) unrecorded() int { return g.records.Usage.Unbilled() + g.proxy.OpenStreams() }

// waitWhileDecreasing waits until count returns 0, it hasn't fallen for stallTimeout, or ctx ends.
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

// closingStart returns the time from which the deadlines for closing the audit log count. That's the end of the shutdown
// timeout, unless the cut-off has taken longer than cutOffTime. The last end events then still get their time.
func (g *Gateway) closingStart() time.Time {
	if end := g.cutOffEnd.Load(); end != nil && end.After(g.shutdownEnd()) {
		return *end
	}
	return g.shutdownEnd()
}
