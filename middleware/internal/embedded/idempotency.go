package embedded

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/middleware/internal/request"
)

// Fiber's idempotency middleware stores a response under the key that the client chose, so two callers could share it.
// While that middleware runs, the gateway replaces the key with a hash of the key and the caller.
//
// Skip middleware hides what it wraps, and any other handler must see the key that was sent. So skip gets that key until
// it turns out to wrap the idempotency middleware. That one call is abandoned before it has any effect, and repeated.

const (
	uuidLength   = 36 // the only length that the middleware accepts by default
	minKeyLength = 20 // shorter hashes could collide
)

var errKeyIsShared = errors.New("the idempotency middleware got the key that the client sent")

// idempotencyCallKey is the Locals key for the idempotencyCall that hasn't reached its next handler yet.
type idempotencyCallKey struct{}

// idempotencyCall is one call of the idempotency middleware, or of skip middleware that may wrap it.
type idempotencyCall struct {
	sent        map[string]string // the keys that the gateway has replaced, by header; nil if it has left them alone
	hasLeft     bool              // true once the request has reached the next handler
	isAbandoned bool              // true if it got there through the idempotency middleware, with the keys that were sent
}

// withOwnKeys returns a handler that calls middleware with the caller's own idempotency keys.
func withOwnKeys(middleware fiber.Handler, isUnconfirmed bool) fiber.Handler {
	var isConfirmed atomic.Bool
	isConfirmed.Store(!isUnconfirmed)

	return func(host *fiber.Ctx) error {
		sent := idempotencyKeysOf(host)
		if len(sent) == 0 {
			return middleware(host)
		}
		if !isConfirmed.Load() {
			if err := tryWithSentKeys(host, middleware); !errors.Is(err, errKeyIsShared) {
				return err
			}
			isConfirmed.Store(true)
		}

		owner, _ := ownerOf(host)
		for name, key := range sent {
			host.Request().Header.Set(name, ownKey(owner, key))
		}
		return (&idempotencyCall{sent: sent}).run(host, middleware)
	}
}

// tryWithSentKeys calls skip middleware. If that runs the idempotency middleware, it undoes the call and returns
// errKeyIsShared.
func tryWithSentKeys(host *fiber.Ctx, skip fiber.Handler) error {
	var before fasthttp.ResponseHeader
	host.Response().Header.CopyTo(&before)

	// Fiber has no other way back to a handler that has called Next.
	current, saved := reflect.ValueOf(host).Elem(), reflect.New(reflect.TypeFor[fiber.Ctx]()).Elem()
	saved.Set(current)

	call := &idempotencyCall{}
	err := call.run(host, skip)
	if wasReplayed := !call.hasLeft && forgetReplay(host); !wasReplayed && !call.isAbandoned {
		return err
	}

	current.Set(saved)
	host.Response().ResetBody()
	before.CopyTo(&host.Response().Header)
	return errKeyIsShared
}

func (c *idempotencyCall) run(host *fiber.Ctx, middleware fiber.Handler) error {
	host.Locals(idempotencyCallKey{}, c)
	defer c.end(host)
	return middleware(host)
}

// end restores the keys that the client sent.
func (c *idempotencyCall) end(host *fiber.Ctx) {
	host.Context().RemoveUserValue(idempotencyCallKey{})
	for name, key := range c.sent {
		host.Request().Header.Set(name, key)
	}
}

// leaveIdempotency ends the pending idempotencyCall, if any. It returns an error if the request must not proceed.
func leaveIdempotency(host *fiber.Ctx) error {
	call, ok := host.Locals(idempotencyCallKey{}).(*idempotencyCall)
	if !ok {
		return nil
	}

	call.hasLeft = true
	call.end(host)
	if call.isAbandoned = call.sent == nil && storeInsideSkip() == builtinIdempotency; call.isAbandoned {
		return errKeyIsShared // the middleware stores nothing after an error
	}
	return nil
}

// withSentKeys returns a handler that calls next with the idempotency keys that the client sent.
func withSentKeys(next fiber.Handler) fiber.Handler {
	return func(host *fiber.Ctx) error {
		if err := leaveIdempotency(host); err != nil {
			return err
		}
		return next(host)
	}
}

// forgetReplay removes the Locals entry with which the middleware reports a replay. It reports whether there was one.
func forgetReplay(host *fiber.Ctx) bool {
	var found any
	host.Context().VisitUserValuesAll(func(key, _ any) {
		if reflect.ValueOf(key).String() == "idempotency_isfromcache" { // the key's type is unexported
			found = key
		}
	})
	host.Context().RemoveUserValue(found)
	return found != nil
}

// idempotencyKeysOf returns a request's idempotency keys by header.
func idempotencyKeysOf(host *fiber.Ctx) map[string]string {
	header, names := &host.Request().Header, []string{"X-Idempotency-Key", "Idempotency-Key"}
	for line := range bytes.Lines(header.RawHeaders()) { // the host may not normalize names
		if name, _, _ := bytes.Cut(line, []byte(":")); request.IsHeader(name, names[0]) || request.IsHeader(name, names[1]) {
			names = append(names, string(name))
		}
	}

	keys := map[string]string{}
	for _, name := range names {
		if key := header.Peek(name); len(key) > 0 {
			keys[name] = string(key)
		}
	}
	return keys
}

// ownKey returns the substitute for a caller's key. It keeps the length if it can, because the middleware validates it.
func ownKey(owner, key string) string {
	text := fmt.Appendf(nil, "%q %s", owner, key)
	if len(key) == uuidLength {
		return uuid.NewHash(sha256.New(), uuid.Nil, text, 4).String()
	}

	hash, length := fmt.Sprintf("%x", sha256.Sum256(text)), max(len(key), minKeyLength)
	return strings.Repeat(hash, length/len(hash)+1)[:length]
}
