package embedded

import (
	"bytes"
	"encoding/hex"
	"path"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// The checks in gaps.go need to find a guard among the host's routes, which fails if the host has wrapped it. The checks
// here don't. Once the gateway has created a guard, they refuse the paths that Fiber's router and a file server would
// read differently.

// wildcards are the characters that match the rest of a path in a Fiber route.
const wildcards = "*+"

// maxDecodings is how many times a path can be decoded: by Fiber's UnescapePath, by a handler and by a file server.
const maxDecodings = 3

// clarity says where a path is safe to use.
type clarity int

const (
	clearAnywhere    clarity = iota
	clearAsParameter         // it has an escaped slash or other punctuation, which only ids need
	ambiguous
)

// isPlainPath reports whether a path has nothing to decode or resolve. It's the fast test for almost all requests.
func isPlainPath[T string | []byte](p T) bool {
	for i := range len(p) {
		switch p[i] {
		case '%', '\\':
			return false
		case '/', '.':
			if i > 0 && p[i-1] == '/' {
				return false
			}
		}
	}
	return len(p) == 0 || p[0] == '/'
}

func clarityOf(p string) clarity {
	if isPlainPath(p) || p == "*" {
		return clearAnywhere
	}
	if p[0] != '/' || strings.Contains(p, "//") || strings.Contains(p, `\`) {
		return ambiguous
	}

	result := clearAnywhere
	for range maxDecodings + 1 {
		decoded, escaped := unescape(p)
		switch {
		case hasDotSegment(p), slices.ContainsFunc(escaped, isLetterOrDigit):
			return ambiguous
		case len(escaped) == 0:
			return result
		case bytes.ContainsAny(escaped, `/\-._`):
			result = clearAsParameter
		}
		p = decoded
	}
	return ambiguous
}

func hasDotSegment(p string) bool {
	for segment := range strings.FieldsFuncSeq(p, func(r rune) bool { return r == '/' || r == '\\' }) {
		if segment == "." || segment == ".." {
			return true
		}
	}
	return false
}

func isLetterOrDigit(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9')
}

// unescape decodes a path once, and also returns the bytes that were escaped. Like fasthttp and unlike net/url, it leaves
// malformed escapes alone and decodes the rest.
func unescape(p string) (decoded string, escaped []byte) {
	if !strings.Contains(p, "%") {
		return p, nil
	}

	result := make([]byte, 0, len(p))
	for i := 0; i < len(p); i++ {
		c := p[i]
		if c == '%' && i+2 < len(p) {
			if value, err := hex.DecodeString(p[i+1 : i+3]); err == nil {
				c = value[0]
				escaped = append(escaped, c)
				i += 2
			}
		}
		result = append(result, c)
	}
	return string(result), escaped
}

// isAmbiguous reports whether the request's path could get around a guard, whichever handler it reaches.
func (l *layout) isAmbiguous(host *fiber.Ctx) bool {
	// An earlier handler or UnescapePath may have changed the path, but net/http handlers get the one that was sent.
	if sent := sentPath(host); string(sent) != host.Path() && !isPlainPath(sent) && clarityOf(string(sent)) == ambiguous {
		return true
	}

	clarity := clarityOf(host.Path())
	return clarity == ambiguous || (clarity == clearAsParameter && !l.escapesOnlyParameters(host))
}

// escapesOnlyParameters reports whether the request has a route that isn't middleware, and no escaped punctuation would
// end up in that route's wildcard.
func (l *layout) escapesOnlyParameters(host *fiber.Ctx) bool {
	method := host.Method()
	if method == fiber.MethodOptions { // middleware answers a preflight for another method's route
		method = host.Get(fiber.HeaderAccessControlRequestMethod, method)
	}

	for _, r := range l.byMethod[method] {
		if !r.pattern.isPrefix && r.pattern.matches(host.Path()) && !r.hasOnlyGuards {
			return clarityOf(wildcardPart(host.Path(), r.route.Path)) == clearAnywhere
		}
	}
	return false
}

// wildcardPart returns the segments of a path that the wildcards of its route may match, or "" if the route has none.
func wildcardPart(p, pattern string) string {
	end := strings.IndexAny(pattern, wildcards)
	if end < 0 {
		return ""
	}

	required := strings.Count(pattern[:end], "/") - 1 - strings.Count(pattern[:end], "?")
	for range required {
		next := strings.IndexByte(p[1:], '/')
		if next < 0 {
			return ""
		}
		p = p[1+next:]
	}
	return p
}

// checkReading returns a handler that calls next, unless next might interpret the path as belonging to an earlier route
// that Fiber skipped. Any earlier route may hold a guard. next is a handler of r.
func (p *checkpoint) checkReading(next fiber.Handler, r *hostRoute) fiber.Handler {
	if !r.pattern.isWide() && r.pattern.isLiteral {
		return next
	}

	kind := builtinOf(next)
	mayServeFiles := r.pattern.isWide() && (kind.servesFiles() || kind == builtinNetHTTP)
	escapedRoutes := slices.DeleteFunc(slices.Clone(r.earlier), func(e *hostRoute) bool { return e.decoded == e.pattern })
	return func(host *fiber.Ctx) error {
		if !p.shared.hasGuard.Load() {
			return next(host)
		}

		isUnsafe := mayServeFiles && !r.isSafeForFiles(host.Path())
		if kind.servesFiles() && (isUnsafe || r.indexSkipsEarlierRoute(host.Path())) {
			// Act as if there were no such file, because a later route may want the request.
			return host.Next()
		}
		if isUnsafe {
			return p.reject(host, apicall.ErrAmbiguousPath)
		}

		if r.skipsEarlierRoute(host.Path(), escapedRoutes) {
			return p.reject(host, apicall.ErrAmbiguousPath)
		}
		return next(host)
	}
}

// isSafeForFiles reports whether a file server in this route would read a path with the same segments as the router.
func (r *hostRoute) isSafeForFiles(p string) bool {
	if clarityOf(p) != clearAnywhere {
		return false
	}
	if !r.pattern.isPrefix { // a route like /docs* is meant to match in the middle of a segment
		return true
	}
	return isBelow(p, leadOf(r.route.Path)) && splitAtPrefix(p, r.route.Path) == p
}

// indexSkipsEarlierRoute reports whether a path names a directory that an earlier route covers only with its trailing
// slash. Fiber's file servers send the index of /members/ for /members too, even with StrictRouting.
func (r *hostRoute) indexSkipsEarlierRoute(p string) bool {
	if !r.pattern.isStrict || strings.HasSuffix(p, "/") {
		return false
	}

	directory := p + "/"
	return slices.ContainsFunc(r.earlier, func(e *hostRoute) bool {
		return e.pattern.isWide() && e.pattern.matches(directory) && !e.pattern.matches(p)
	})
}

// skipsEarlierRoute reports whether a handler of r might interpret a path as belonging to an earlier route that
// Fiber didn't run for it. escapedRoutes are the earlier routes that were registered with escapes.
func (r *hostRoute) skipsEarlierRoute(p string, escapedRoutes []*hostRoute) bool {
	split := splitAtPrefix(p, r.route.Path)
	reading := fileReading(split)
	if !r.pattern.isWide() && strings.TrimSuffix(p, "/") == reading { // the slash is part of the route, not of a file's name
		reading = p
	}

	candidates := r.earlier
	if reading == p {
		candidates = escapedRoutes
	}

	for _, e := range candidates {
		// An earlier /a/:b is no reason to refuse /a-docs behind middleware on /a, nor /a%2Fb for the route /:name.
		if split != p && len(e.pattern.start) <= len(r.pattern.start) {
			continue
		}
		if !e.pattern.isLiteral && !e.pattern.isWide() && strings.Count(reading, "/") > strings.Count(split, "/") {
			continue
		}

		if e.decoded.matches(reading) && !e.pattern.matches(p) {
			return true
		}
	}
	return false
}

// fileReading returns the path of the file that the most lenient file server finds for a request's path.
func fileReading(p string) string {
	if !isPlainPath(p) {
		for range maxDecodings {
			p, _ = unescape(p)
		}
		if strings.HasSuffix(p, "/") {
			p = strings.TrimSuffix(path.Clean(p), "/") + "/"
		} else {
			p = path.Clean(p)
		}
	}

	// File servers ignore a slash after a file's name, and SendFile parses the name as a URL.
	name := p
	if end := strings.IndexAny(p, "?#"); end >= 0 {
		name = p[:end]
	}
	if name = strings.TrimRight(name, "/"); len(name) < len(p) && path.Ext(name) != "" {
		return name
	}
	return p
}
