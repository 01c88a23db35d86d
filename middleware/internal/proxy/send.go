package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/internal/transport/upstream"
)

// send sends the request and reads the response head, retrying when mayRetry allows.
func (x *exchange) send() (err error) {
	if x.proxy.tracing != nil {
		x.trace = propagation.MapCarrier{}
		end := x.proxy.tracing.Upstream(x.record.Context, x.record.Method, x.trace)
		x.dropCopiedBaggage()
		defer func() {
			if err != nil && isClientsFault(x.lifetime.Err()) {
				end(x.tracedURL(), 0, nil)
			} else {
				end(x.tracedURL(), x.response.status, err)
			}
		}()
	}

	pool := x.route.service.pool
	var reset upstream.Reset // set if a repeatable request was reset
	for lastAttempt := false; ; {
		if err := x.connect(lastAttempt); err != nil {
			return err
		}
		if err := x.recheckBeforeSend(); err != nil { // connecting may have taken seconds
			return err
		}
		if err := x.buildRequest(); err != nil {
			return err
		}
		if err := x.beginAttempt(); err != nil {
			return err
		}

		// Retry only if the connection closed before any of the response arrived.
		err := x.try()
		if err == nil {
			pool.NoteRetrySuccess(reset)
		}
		unsent := errors.Is(err, errUnsent)
		closedByUpstream := unsent || errors.Is(err, errNoResponse)
		if !closedByUpstream || x.lifetime.Err() != nil {
			return err
		}

		if !unsent && x.wasReset(err) {
			if x.isRepeatable() {
				reset = x.conn.AsReset() // the retry will show whether the connection or the endpoint is at fault
			} else {
				pool.NoteReset(x.conn, x.started.Add(x.times.body+x.times.queue))
			}
		}
		instanceIsDown := pool.Avoid(x.conn)
		if lastAttempt || !x.mayRetry(unsent, instanceIsDown) {
			return err
		}
		if instanceIsDown {
			x.conn.Outcome = upstream.Failed
		}

		// Retries are unlimited when a reused connection turns out to be closed before anything is sent. Any other
		// failure gets one more attempt, on a new connection.
		wasStale := unsent && x.conn.IsReused()
		lastAttempt = !wasStale
		pool.Release(x.conn, false)
		x.conn = nil
	}
}

// wasReset reports whether the upstream reset the connection on which an attempt failed with err. The OS reports a reset
// only once, so err is an ordinary EOF if the upload's goroutine noticed it first.
func (x *exchange) wasReset(err error) bool {
	return socket.IsError(err, syscall.ECONNRESET) || (x.upload != nil && socket.Broken(x.conn.Conn))
}

// mayRetry reports whether the request may be retried after its connection closed without a response. A request with
// side effects is never sent twice, because the upstream may have read it even if the connection was reset.
func (x *exchange) mayRetry(unsent, instanceIsDown bool) bool {
	if unsent {
		return true
	}

	// A retry can help if the upstream closed a reused connection while the request was in transit, or if another
	// instance can take over.
	retryMayHelp := x.conn.IsReused() || instanceIsDown
	return retryMayHelp && x.isRepeatable()
}

// isRepeatable reports whether the request is safe to send twice.
func (x *exchange) isRepeatable() bool {
	switch x.record.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions:
		return x.client.RequestBodyStream() == nil && x.kind != kindWebSocket && !browser.OverridesMethod(&x.client.Request.Header)
	}
	return false
}

// connect gives the exchange a connection to the upstream. It prefers an idle one, unless fresh is true.
func (x *exchange) connect(fresh bool) (err error) {
	pool := x.route.service.pool
	if !fresh {
		x.conn = pool.Idle()
		if x.conn == nil && x.isRepeatable() {
			x.conn = pool.Sample()
		}
	}
	if x.conn == nil {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		if err := x.lifetime.OnCancel(cancel); err != nil {
			return err
		}

		x.conn, err = pool.Connect(ctx)
		if errors.Is(err, upstream.ErrNoDescriptor) && !x.sendStarted {
			x.times.wasRefused = true
			return x.rejectionError(shares.Verdict{Action: shares.Reject, Limit: shares.Descriptors, Reason: shares.Full})
		}
		if err != nil {
			if failed, ok := errors.AsType[*upstream.ConnectError](err); ok {
				x.record.Upstream = failed.Host
				x.recordConnectTimeout(failed)
			}
			return fmt.Errorf("%w: %w", errUnsent, err)
		}
	}

	x.record.Upstream = x.conn.Host()
	return x.lifetime.OnCancel(x.conn.Abort)
}

// try sends the request on the exchange's connection and reads the head of the response.
func (x *exchange) try() error {
	// Some servers mistake an orderly close for the end of the body. Arrange a reset in advance, so that it happens
	// no matter how the upload is interrupted, even if the gateway is killed.
	if x.kind == kindUpload {
		socket.ResetOnClose(x.conn.Conn)
	}

	// x.request is the complete request, unless an upload follows. Send calls x.MarkSent once it has written a byte.
	n, err := x.conn.Send(x.request, x.kind != kindUpload, x)
	x.sent.Store(err == nil && x.kind != kindUpload)
	switch {
	case n == 0 && err != nil:
		return fmt.Errorf("%w: %w", errUnsent, err)
	case err != nil:
		// The upstream may have responded before it closed the connection. Try to read that response, for up to a second.
		defer time.AfterFunc(time.Second, x.conn.Abort).Stop()
	case x.kind == kindUpload:
		x.startUpload()
	}

	// Wait for the first byte separately to distinguish a missing response from a broken one.
	x.readFrom(x.conn)
	if _, err := x.reader.Peek(1); err != nil {
		return fmt.Errorf("%w: %w", errNoResponse, err)
	}
	return x.readResponse()
}

// MarkSent records that a part of the request may have reached the upstream. It implements socket.SendObserver.
func (x *exchange) MarkSent() {
	x.sendStarted = true
	if x.awaitsAck {
		x.record.Account.BeginBill()
	} else {
		x.record.MarkSent()
	}
}

// tracedURL returns the upstream URL to record in traces, without the query string.
func (x *exchange) tracedURL() *url.URL {
	path, _, _ := strings.Cut(string(x.client.Request.Header.RequestURI()), "?")
	path = mask.Tokens(path)
	host, _, _ := strings.Cut(cmp.Or(x.record.Upstream, x.route.service.hosts), ",") // record.Upstream is empty if DNS failed
	return &url.URL{Scheme: x.route.service.scheme, Host: host, Opaque: "//" + host + x.route.Target.Path + strings.TrimPrefix(path, x.route.Stripped)}
}
