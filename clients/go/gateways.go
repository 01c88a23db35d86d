package locks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync/atomic"
	"time"
)

const (
	// headerGateways reports how many gateways the client lists. A gateway whose store can't be shared refuses it.
	headerGateways = "X-Volcano-Gateways"

	// failoverTimeout is how long a gateway may stay silent while there is another one to try. With a TTL of 15
	// seconds, it leaves time to renew elsewhere before "gateway run" stops its command, even with the longest grace
	// period.
	failoverTimeout = 3 * time.Second

	// logTimeout limits how long logging a failover can delay the caller, which may be a renewal.
	logTimeout = 100 * time.Millisecond
)

// gateways is a list of two or more gateways that share a store.
type gateways struct {
	urls    []string
	current atomic.Int64  // index of the URL that requests try first
	isSlow  []atomic.Bool // indexed like urls; a slow gateway always gets the usual timeout
}

// order returns the gateways' indexes in the order in which a request tries them.
func (g *gateways) order() (indexes []int) {
	first := int(g.current.Load())
	for n := range g.urls {
		indexes = append(indexes, (first+n)%len(g.urls))
	}
	return indexes
}

// noteSpeed records whether a gateway is slow, given how long it took to serve a request. A gateway counts as slow only
// if it needed more than failoverTimeout, because the longer timeout delays a failover if the gateway then freezes.
func (g *gateways) noteSpeed(index int, took, wait time.Duration) {
	switch {
	case took < shortTimeout:
		g.isSlow[index].Store(false)
	case took >= wait+failoverTimeout:
		g.isSlow[index].Store(true)
	}
}

// sendToAny sends a request to the current gateway, and then to each of the others until one of them serves it. If none
// does, it retries the ones that it gave up on early, since they may only be slow.
func (c *Client) sendToAny(ctx context.Context, r request, result any) error {
	urls := c.gateways.urls
	order := c.gateways.order()
	var failed failures

	for n := 0; n < len(order); n++ {
		index := order[n]
		one := c.at(index)

		var err error
		var wasCutShort bool
		attempt, sent := r.prepared(), time.Now()
		if hasUntried := n < len(urls)-1; hasUntried && !c.gateways.isSlow[index].Load() {
			wasCutShort, err = one.sendImpatiently(ctx, attempt, result)
		} else {
			err = one.sendPrepared(ctx, attempt, result)
		}
		if wasCutShort {
			order = append(order, index)
		}

		if _, ok := errors.AsType[keyError](err); ok {
			return err
		}
		if isServed(err) && !isKeyRefused(err) { // another gateway may have a newer secret or policy
			c.gateways.noteSpeed(index, time.Since(sent), attempt.wait)
			c.switchGateway(ctx, order[0], index, failed)
			return failed.withDoubt(err)
		}

		failed = failed.with(failure{index, hostOf(one.url), err})
		if ctx.Err() != nil || (r.mayMoveOn != nil && !r.mayMoveOn()) {
			break
		}
	}
	return failed.summary()
}

// at returns a copy of the client whose sendPrepared calls the gateway at index.
func (c *Client) at(index int) *Client {
	one := *c
	one.url = c.gateways.urls[index]
	return &one
}

// sendImpatiently sends a request, but gives up early on a gateway that may be frozen or unreachable. It reports whether
// the request timed out although its usual timeout is longer.
func (c *Client) sendImpatiently(ctx context.Context, r request, result any) (wasCutShort bool, err error) {
	limit := failoverTimeout
	if r.method == http.MethodDelete {
		limit = shortTimeout // leaves part of releaseLinger for the next gateway
	}
	hasMoreTime := r.timeout > limit
	r.timeout = min(r.timeout, r.wait+limit)

	// A request that waits for its lock has a long timeout, but connecting mustn't take that long.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if r.wait > 0 {
		connecting := time.AfterFunc(noLimit, func() { cancel(fmt.Errorf("not connected after %v", failoverTimeout)) })
		defer connecting.Stop()
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
			GetConn: func(string) { connecting.Reset(failoverTimeout) },
			GotConn: func(httptrace.GotConnInfo) { connecting.Stop() },
		})
	}

	sent := time.Now()
	err = c.sendPrepared(ctx, r, result)
	timedOut := ctx.Err() != nil || time.Since(sent) >= r.timeout
	return hasMoreTime && timedOut, err
}

// isServed reports whether err is nil or a response from a working gateway.
func isServed(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status < http.StatusInternalServerError && isFromGateway(err)
	}
	return err == nil
}

// switchGateway makes the gateway that served a request current, unless another request has already switched.
func (c *Client) switchGateway(ctx context.Context, from, to int, failed failures) {
	if from == to || !c.gateways.current.CompareAndSwap(int64(from), int64(to)) {
		return
	}

	host, reason := hostOf(c.gateways.urls[to]), errors.New(failed.describe())
	logged, done := context.WithCancel(context.Background())
	go func() {
		defer done()
		if c.OnFailover != nil {
			c.OnFailover(host, reason)
			return
		}
		slog.WarnContext(ctx, "locks: changed to the gateway "+host, "error", reason)
	}()
	sleep(logged, logTimeout)
}

func hostOf(gateway string) string {
	u, _ := url.Parse(gateway) // urllist.Parse has checked it
	return u.Host
}
