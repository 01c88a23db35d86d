package embedded

import (
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// A guard on a prefix, as in app.Use("/members", guard), is meant for every later handler that serves such a path. But
// Fiber runs it only if its router matches the path, which leaves two gaps:
//   - A later handler may read the path differently. Static serves //members/a and /%6dembers/a as /members/a.
//   - The router skips middleware after some rewrites, and in an app that is mounted at a path with a parameter.
//
// So each later handler first checks that the request has passed the guards that cover its path.

var errSkippedGuard = &request.ErrorResponse{
	Status: fiber.StatusInternalServerError, Code: protocol.CodeInternal,
	Text: "The request wasn't handled, because the app's router skipped an access check; see the app's log.",
}

// patternCharacters are the characters that make a Fiber path more than a literal.
const patternCharacters = `:*+\`

// prefixGuard is a guard that passes requests on to later routes.
type prefixGuard struct {
	check *checkpoint
	path  string // the path that the host registered

	lead    string         // the whole literal segments at the start of path, in canonical form
	prefix  routing.Prefix // the same, for paths whose segments may shift
	pattern string         // the Fiber pattern of the paths that the guard covers; empty if it covers all below lead

	isStrict, isCaseSensitive bool // the host's routing settings
}

// prefixGuardsIn returns the guards in a route that protect later routes.
func prefixGuardsIn(app *fiber.App, route *fiber.Route, isMiddleware bool) (guards []*prefixGuard) {
	for i, handler := range route.Handlers {
		isLast := i == len(route.Handlers)-1
		if kindOf(handler) == kindGuard && (isMiddleware || isLast) {
			guards = append(guards, newPrefixGuard(app, identify(handler).check, route.Path, isMiddleware))
		}
	}
	return guards
}

func newPrefixGuard(app *fiber.App, check *checkpoint, path string, isMiddleware bool) *prefixGuard {
	config := app.Config()
	g := &prefixGuard{check: check, path: path, isStrict: config.StrictRouting, isCaseSensitive: config.CaseSensitive}
	g.lead = routing.SpellingOf(leadOf(path)).Canonical
	g.prefix = routing.NewPrefix(g.lead, literalsAfterLead(path))

	isLiteral := !strings.ContainsAny(path, patternCharacters)
	switch {
	case !isMiddleware, strings.HasSuffix(path, "*"):
		g.pattern = path
	case !isLiteral:
		g.pattern = strings.TrimRight(path, "/") + "/*"
	case g.isStrict && g.lead != "" && strings.HasSuffix(path, "/"): // Fiber then leaves out the path without the slash
		g.pattern = path + "*"
	}
	return g
}

// leadOf returns the whole literal segments at the start of a Fiber path, without a trailing slash.
func leadOf(path string) string {
	if end := strings.IndexAny(path, patternCharacters); end >= 0 {
		path = path[:max(0, strings.LastIndexByte(path[:end], '/'))]
	}
	return strings.TrimRight(path, "/")
}

// literalsAfterLead returns the literal text at the start of each segment of a Fiber path that follows its lead.
func literalsAfterLead(path string) (literals []string) {
	pattern, _, _ := strings.Cut(path[len(leadOf(path)):], "<") // a constraint can contain slashes
	for segment := range strings.SplitSeq(pattern, "/") {
		if end := strings.IndexAny(segment, patternCharacters); end >= 0 {
			segment = segment[:end]
		}
		if segment != "" {
			literals = append(literals, segment)
		}
	}
	return literals
}

// isBelow reports whether path is prefix or lies below it, ignoring case. prefix has no trailing slash.
func isBelow(path, prefix string) bool {
	if len(path) < len(prefix) || !strings.EqualFold(path[:len(prefix)], prefix) {
		return false
	}
	return len(path) == len(prefix) || path[len(prefix)] == '/'
}

// covers reports whether the guard is meant for a path, ignoring case.
func (g *prefixGuard) covers(path string) bool {
	switch {
	case !isBelow(path, g.lead):
		return false
	case g.pattern == "":
		return true
	case g.isStrict && len(path) == len(g.lead) && g.pattern == g.path+"*":
		return false
	}
	return fiber.RoutePatternMatch(path, g.pattern, fiber.Config{StrictRouting: g.isStrict})
}

// wasPassed reports whether the request has passed this guard, here or anywhere else.
func (g *prefixGuard) wasPassed(host *fiber.Ctx) bool {
	request := g.check.running(host)
	return request != nil && slices.Contains(request.record.Guards, g.check.guard)
}

// requireGuards returns a handler that calls next only if the request has passed each guard that covers its path.
func requireGuards(next fiber.Handler, guards []*prefixGuard) fiber.Handler {
	if len(guards) == 0 {
		return next
	}

	return func(host *fiber.Ctx) error {
		path, ok := pathAtHandler(host)
		spelling := routing.SpellingOf(path)
		for _, g := range guards {
			mightBeCovered := !ok || spelling.MightShiftInto(g.prefix) || g.covers(spelling.Canonical)
			if mightBeCovered && !g.wasPassed(host) {
				return g.check.reject(host, g.explainSkip(host))
			}
		}
		return next(host)
	}
}

// explainSkip returns the error for a request that got around the guard. It logs a warning if the host is to blame
// rather than the path's spelling.
func (g *prefixGuard) explainSkip(host *fiber.Ctx) error {
	path := host.Path()
	differsInCase := g.isCaseSensitive && !strings.HasPrefix(path, g.lead)
	if differsInCase || !g.covers(path) || routing.SpellingOf(path).Canonical != path {
		return apicall.ErrStricterPath
	}

	advice := "Fiber skips the middleware of an app that is mounted at a path with a parameter, " +
		"so move the guard to the parent app, or to the routes themselves"
	if !strings.ContainsAny(g.path, patternCharacters) || path != string(sentPath(host)) {
		advice = "Fiber can skip middleware after a request's path or method has changed, so add the guard to the routes themselves"
	}
	g.check.warnSkipped.Do(func() {
		g.check.log().Error("requests get a 500 because they didn't pass the guard that covers their path: "+advice,
			"guard", g.path, "route", host.Route().Path)
	})
	return errSkippedGuard
}
