package embedded

import "github.com/gofiber/fiber/v2"

// replacement is a handler that the gateway has substituted for one of the host's.
type replacement struct {
	original, wrapped fiber.Handler
	isolates          bool // true if isolate created it
}

// handle calls the wrapped handler. Without a request, it only identifies itself.
func (r *replacement) handle(host *fiber.Ctx) error {
	if host == nil {
		return &identityError{replacement: r}
	}
	return r.wrapped(host)
}

// unwrap returns a handler as the host added it, and reports whether isolate has replaced it.
func unwrap(handler fiber.Handler) (original fiber.Handler, isIsolated bool) {
	for codeOf(handler) == codeOf(new(replacement).handle) {
		r := identify(handler).replacement
		handler = r.original
		isIsolated = isIsolated || r.isolates
	}
	return handler, isIsolated
}

// wrap returns the replacement for a handler of r. guards are those of earlier routes.
func (p *checkpoint) wrap(handler fiber.Handler, r *hostRoute, guards []*prefixGuard) fiber.Handler {
	if _, isIsolated := unwrap(handler); len(r.stores) > 0 && !isIsolated {
		handler = isolate(handler)
	}

	checked := requireGuards(p.checkReading(handler, r), guards)
	wrapped := checked

	// One middleware isn't enough for Protect. Later ones can change the path or method, and if an earlier one changes the
	// path, Fiber may skip Protect. So each later handler gets its own check.
	if isProtect := p.guard == nil; isProtect {
		wrapped = func(host *fiber.Ctx) error { return p.pass(host, checked) }
	}
	return (&replacement{original: handler, wrapped: wrapped}).handle
}

// isolate returns a replacement for a handler that stores responses or may follow one that does; see cache.go and
// idempotency.go. It must be the innermost replacement, so that a checkpoint's refusal isn't mistaken for a hit.
func isolate(handler fiber.Handler) fiber.Handler {
	wrapped, kind := handler, builtinOf(handler)
	if kind == builtinIdempotency || kind == builtinSkip {
		wrapped = withOwnKeys(wrapped, kind == builtinSkip)
	}
	if kind == builtinCache || kind == builtinSkip {
		wrapped = perCaller(wrapped, kind == builtinSkip)
	}
	return (&replacement{original: handler, wrapped: withSentKeys(markForCache(wrapped)), isolates: true}).handle
}
