package embedded

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/protocol"
)

// Fiber's cache ignores Vary, and its default key is the path, so it would give one caller's response to the next. The
// gateway can't change the key. Instead, it wraps the cache and the handlers that may follow it:
//   - When the next handler returns to the cache, the response gets a mark that names its owner. The mark is a parameter
//     of Content-Type, because the cache always stores that header.
//   - When the cache returns, the mark is removed. After a hit with a wrong or missing mark, the cache is called again
//     with Cache-Control: no-cache, so that it replaces the entry.
//
// The mark also covers the body. With external Storage, the cache keeps the body under a separate key, so a hit can
// combine one response's headers with another's body.

const markPrefix = "; made-for="

// everyone is the owner of a public response.
const everyone = "public"

// cacheCallKey is the Locals key for the cacheCall that hasn't reached its next handler yet.
type cacheCallKey struct{}

// cacheCall is one call of Fiber's cache, or of skip middleware that may wrap a cache.
type cacheCall struct {
	isUnconfirmed bool // true for skip middleware, until a cache inside it calls the next handler
	wasPassedOn   bool // true once the request has reached the next handler

	isRefresh bool   // true if the gateway has replaced the request's Cache-Control
	sent      string // the Cache-Control that it replaced
}

// perCaller returns a handler that calls cache, and serves a hit only to the caller that the response was made for.
func perCaller(cache fiber.Handler, isUnconfirmed bool) fiber.Handler {
	var isConfirmed atomic.Bool // skip middleware has turned out to wrap a cache

	return func(host *fiber.Ctx) error {
		response, before := host.Response(), fasthttp.AcquireResponse()
		defer fasthttp.ReleaseResponse(before)
		response.Header.CopyTo(&before.Header)

		start := positionOf(host)
		call := &cacheCall{isUnconfirmed: isUnconfirmed}
		mark, err := call.run(host, cache)
		if isUnconfirmed && !call.isUnconfirmed {
			isConfirmed.Store(true)
		}

		// Another handler can report a hit too, such as a proxy, and only a read is safe to repeat.
		mayRepeat := isConfirmed.Load() || isRead(host)
		hasResponded := err == nil && !call.wasPassedOn && positionOf(host) == start
		isCache := !isUnconfirmed || mark != "" || (mayRepeat && reportsHit(&response.Header, &before.Header))
		if !hasResponded || !isCache {
			return err
		}

		owner, isShared := ownerOf(host)
		switch body := response.Body(); mark {
		case markFor(owner, body):
			if !isShared {
				makePrivate(&response.Header)
			}
		case markFor(everyone, body):
		default:
			response.ResetBody()
			before.Header.CopyTo(&response.Header)
			return call.refresh(host, cache)
		}

		restoreOwnHeaders(&response.Header, &before.Header)
		response.Header.SetContentTypeBytes(response.Header.ContentType()) // the cache sends even the default type without a body
		return nil
	}
}

// run calls the cache, and moves the response's mark to the result.
func (c *cacheCall) run(host *fiber.Ctx, cache fiber.Handler) (mark string, err error) {
	host.Locals(cacheCallKey{}, c)
	defer func() { // the cache's callbacks can panic
		c.stopWaiting(host)
		mark = cutMark(&host.Response().Header)
	}()
	return "", cache(host)
}

// refresh calls the cache so that it ignores and replaces its entry.
func (c *cacheCall) refresh(host *fiber.Ctx, cache fiber.Handler) error {
	c.isRefresh = true
	c.sent = string(host.Request().Header.Peek(fiber.HeaderCacheControl))
	host.Request().Header.Set(fiber.HeaderCacheControl, "no-cache")

	_, err := c.run(host, cache)
	return err
}

// stopWaiting undoes the changes to the request that only the cache may see.
func (c *cacheCall) stopWaiting(host *fiber.Ctx) {
	if c.wasPassedOn {
		return
	}
	host.Context().RemoveUserValue(cacheCallKey{})

	switch header := &host.Request().Header; {
	case !c.isRefresh:
	case c.sent == "":
		header.Del(fiber.HeaderCacheControl)
	default:
		header.Set(fiber.HeaderCacheControl, c.sent)
	}
}

// markForCache returns a handler that calls next, and marks the response if a cache is the caller.
func markForCache(next fiber.Handler) fiber.Handler {
	return func(host *fiber.Ctx) error {
		call, ok := host.Locals(cacheCallKey{}).(*cacheCall)
		if !ok {
			return next(host)
		}
		call.stopWaiting(host)
		call.wasPassedOn = true

		err := next(host)
		if err == nil && (!call.isUnconfirmed || storeInsideSkip() == builtinCache) {
			call.isUnconfirmed = false
			call.addMark(host)
		}
		return err
	}
}

// addMark names the response's owner in its Content-Type.
func (c *cacheCall) addMark(host *fiber.Ctx) {
	response := host.Response()
	contentType := string(response.Header.ContentType())

	// A stream may be endless, and excluded by the cache's Next. So read it only if the cache had an entry for the request.
	if response.IsBodyStream() && !c.isRefresh {
		// Next may compare the type, so a read stays unmarked, and perCaller repeats it after a hit. It can't repeat other
		// requests without a mark, so they get one that names nobody. So does an uploaded file whose type could pass for one.
		if !isRead(host) || strings.Contains(contentType, markPrefix) {
			response.Header.SetContentType(contentType + markPrefix)
		}
		return
	}

	owner := everyone
	if !saysPublic(&response.Header) {
		owner, _ = ownerOf(host)
	}
	response.Header.SetContentType(contentType + markFor(owner, response.Body()))
}

func isRead(host *fiber.Ctx) bool { return host.Context().IsGet() || host.Context().IsHead() }

func markFor(owner string, body []byte) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %d %s", len(body), crc32.ChecksumIEEE(body), owner))
	return fmt.Sprintf("%s%x", markPrefix, sum[:16])
}

// cutMark removes the mark from a response and returns it. It returns "" if there is none.
func cutMark(header *fasthttp.ResponseHeader) string {
	start := bytes.LastIndex(header.ContentType(), []byte(markPrefix))
	if start < 0 {
		return ""
	}

	marked := string(header.ContentType())
	header.SetContentType("") // fasthttp omits its default type from an empty response, but not a type that is set
	if string(header.ContentType()) != marked[:start] {
		header.SetContentType(marked[:start])
	}
	return marked[start:]
}

// ownerOf identifies the request's caller. It leaves out the key's id and expiry, so that a renewed token keeps its
// entries. isShared is true if the route treats everyone as the same anonymous caller.
func ownerOf(host *fiber.Ctx) (owner string, isShared bool) {
	isShared = true
	host.Context().VisitUserValuesAll(func(_, value any) { // an app can use several gateways
		g, ok := value.(*guardedRequest)
		if !ok || !g.isRunning {
			return
		}

		if c := &g.record.Caller; c.Kind != "" {
			owner += fmt.Sprintf("%s %s %q %q %q ", c.Project, c.Kind, c.Permissions, c.Issuer, c.UserID)
		}
		isShared = isShared && owner == "" && g.route != nil && isPublic(g.route)
	})
	return owner, isShared
}

func saysPublic(header *fasthttp.ResponseHeader) bool {
	value := bytes.Join(header.PeekAll(fiber.HeaderCacheControl), []byte(","))
	return headerrules.HasCacheDirective(value, "public") && !headerrules.HasCacheDirective(value, "private")
}

// makePrivate corrects the Cache-Control that the cache's CacheControl option adds to every hit.
func makePrivate(header *fasthttp.ResponseHeader) {
	if saysPublic(header) {
		value := header.Peek(fiber.HeaderCacheControl)
		header.SetBytesV(fiber.HeaderCacheControl, bytes.Replace(value, []byte("public"), []byte("private"), 1))
	}
}

// perRequestHeaders are the gateway's headers that describe a single request.
var perRequestHeaders = append(slices.Concat(quotaHeaders...), protocol.HeaderRequestID)

// restoreOwnHeaders replaces the request id and quotas that the cache's StoreResponseHeaders option replays. In a public
// response, they can be another caller's.
func restoreOwnHeaders(hit, before *fasthttp.ResponseHeader) {
	for _, name := range perRequestHeaders {
		if value := before.Peek(name); len(value) > 0 {
			hit.SetBytesV(name, value)
		} else if len(hit.Peek(name)) > 0 {
			hit.Del(name)
		}
	}
}

// reportsHit reports whether a handler has set a header to "hit". Earlier headers don't count, because they may echo the
// client's.
func reportsHit(after, before *fasthttp.ResponseHeader) bool {
	for name, value := range after.All() {
		if string(value) == "hit" && string(before.PeekBytes(name)) != "hit" {
			return true
		}
	}
	return false
}

// hasHeaderValue reports whether any header has the given value. The name of the cache's status header is configurable.
func hasHeaderValue(header *fasthttp.ResponseHeader, want string) bool {
	for _, value := range header.All() {
		if string(value) == want {
			return true
		}
	}
	return false
}
