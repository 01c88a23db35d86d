package locks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strings"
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

// failure is an attempt that got no usable response from its gateway.
type failure struct {
	index int // position of the gateway in the list
	host  string
	err   error
}

// sendToAny sends a request to the current gateway, and then to each of the others until one of them serves it. If none
// does, it retries the ones that it gave up on early, since they may only be slow.
func (c *Client) sendToAny(ctx context.Context, r request, result any) error {
	urls := c.gateways.urls
	first := int(c.gateways.current.Load())
	var failures []failure

	var order []int
	for n := range urls {
		order = append(order, (first+n)%len(urls))
	}

	for n := 0; n < len(order); n++ {
		index := order[n]
		one := *c
		one.url = urls[index]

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
		if isServed(err) {
			c.gateways.noteSpeed(index, time.Since(sent), attempt.wait)
			if index != first && c.gateways.current.CompareAndSwap(int64(first), int64(index)) {
				c.logFailover(ctx, hostOf(one.url), errors.New(describe(failures)))
			}
			return withDoubt(err, failures)
		}

		err = withDoubt(err, failures) // keep the doubt from an earlier failure that this one replaces
		failures = slices.DeleteFunc(failures, func(f failure) bool { return f.index == index })
		failures = append(failures, failure{index, hostOf(one.url), err})
		if ctx.Err() != nil || (r.mayMoveOn != nil && !r.mayMoveOn()) {
			break
		}
	}
	return withDoubt(unavailableError{failures}, failures)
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

// isServed reports whether err is nil or a refusal that the other gateways would repeat.
func isServed(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status < http.StatusInternalServerError && isFromGateway(err)
	}
	return err == nil
}

func (c *Client) logFailover(ctx context.Context, host string, reason error) {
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

// describe lists the failures in the order of the URLs, so that the text doesn't depend on which was tried first.
func describe(failures []failure) string {
	var texts []string
	for _, f := range slices.SortedFunc(slices.Values(failures), func(a, b failure) int { return a.index - b.index }) {
		text := f.err.Error()
		if !strings.Contains(text, f.host) {
			text = f.host + ": " + text
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, "; ")
}

// unavailableError means that no gateway served a request.
type unavailableError struct{ failures []failure }

func (e unavailableError) Error() string { return "no gateway is available: " + describe(e.failures) }

// Unwrap returns the failure that is most likely to be temporary, so that callers give up only if every failure is final.
func (e unavailableError) Unwrap() error {
	return slices.MinFunc(e.failures, func(a, b failure) int { return a.severity() - b.severity() }).err
}

func (f failure) severity() int {
	switch {
	case isFromGateway(f.err):
		return 0
	case isPermanent(f.err):
		return 3
	case isUnknownHost(f.err):
		return 2
	}
	return 1
}

// doubtError wraps the error of a request that one gateway may have applied, whatever the others said about it.
type doubtError struct{ error }

func (e doubtError) Unwrap() error { return e.error }

// withDoubt wraps a non-nil err in a doubtError if any of the failed attempts may have had an effect.
func withDoubt(err error, failures []failure) error {
	if err != nil && slices.ContainsFunc(failures, func(f failure) bool { return !hadNoEffect(f.err) }) {
		return doubtError{err}
	}
	return err
}
