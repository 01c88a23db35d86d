package embedded

import (
	"fmt"
	"io"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
)

// When fasthttp.TimeoutHandler ends a request, fasthttp sends another response and abandons the request's context to the
// handler that is still running. It never closes the user values, which is how the gateway learns that a request is over.

const timeoutPollInterval = time.Second // how often to check a request whose guarded handlers have returned

// timedOutField is the index of the flag that fasthttp sets on a timeout; nil if this version has no such field.
var timedOutField = func() []int {
	if field, ok := reflect.TypeFor[fasthttp.RequestCtx]().FieldByName("timedOut"); ok && field.Type == reflect.TypeFor[atomic.Bool]() {
		return field.Index
	}
	return nil
}()

// hasTimedOut reports whether fasthttp has abandoned c. It prefers the unexported flag, because LastTimeoutErrorResponse
// races with the goroutine that ends the request.
func hasTimedOut(c *fasthttp.RequestCtx) bool {
	if timedOutField == nil {
		return c.LastTimeoutErrorResponse() != nil
	}
	return (*atomic.Bool)(reflect.ValueOf(c).Elem().FieldByIndex(timedOutField).Addr().UnsafePointer()).Load()
}

// recordTimeout records a request that fasthttp abandoned as the proxy records a timeout, so that it counts as failed
// even though TimeoutHandler sends 408. A refusal stays a refusal.
func (g *guardedRequest) recordTimeout() {
	g.isTimedOut = true
	if g.record.Code == "" {
		g.request.SetStatusCode(fiber.StatusGatewayTimeout)
		g.record.Code = protocol.CodeUpstreamTimeout
		g.record.Reason = fmt.Sprintf("the app's timeout ended the request with status %d", g.host.LastTimeoutErrorResponse().StatusCode())
	}
}

// closeAfterResponse closes value once the host has sent its response or abandoned the request. A timeout can still come
// while the middleware in front of the gateway finishes.
func (g *guardedRequest) closeAfterResponse(value io.Closer) {
	w := &timeoutWatch{host: g.host, value: value}
	g.host.SetUserValue(g, w)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(timeoutPollInterval, w.check)
}

// timeoutWatch is a user value that closes another value, even if fasthttp never closes the user values.
type timeoutWatch struct {
	host  *fasthttp.RequestCtx
	value io.Closer

	mu       sync.Mutex
	timer    *time.Timer
	isClosed bool // once true, host may be serving another request
}

func (w *timeoutWatch) check() {
	w.mu.Lock()
	defer w.mu.Unlock()

	switch {
	case w.isClosed:
	case hasTimedOut(w.host):
		w.isClosed = true
		_ = w.value.Close() // neither kind of value returns an error
	default:
		w.timer.Reset(timeoutPollInterval)
	}
}

// Close implements io.Closer.
func (w *timeoutWatch) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.isClosed {
		return nil
	}
	w.isClosed = true
	w.timer.Stop()
	return w.value.Close()
}
