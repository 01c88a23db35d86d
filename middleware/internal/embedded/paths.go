package embedded

import (
	"bytes"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// The route table refuses a path that a server might read as one with a stricter route. That covers Fiber's routing
// options. This file covers the rest: the host can change a request's path or method, and it matches prefixes in the
// middle of a segment.

// sentPath returns the path that the client sent, even if the host has changed it.
func sentPath(host *fiber.Ctx) []byte {
	path, _, _ := bytes.Cut(host.Request().Header.RequestURI(), []byte("?"))
	if !bytes.HasPrefix(path, []byte("/")) { // an absolute URL, which Fiber accepts
		return host.Request().URI().PathOriginal()
	}
	return path
}

// match returns the route of a request, or the error for the client.
func match(table *routing.Table, q *routing.Request) (*routing.Route, error) {
	if !strings.HasPrefix(q.Path, "/") {
		return nil, apicall.ErrNotAPath
	}

	route, err := table.Match(q)
	if err != nil {
		return nil, apicall.PathError(err)
	}
	return route, nil
}

// findRoute chooses the route of the request as it was sent.
func (g *guardedRequest) findRoute(host *fiber.Ctx) (err error) {
	g.checked = apicall.Describe(g.record, &g.request.Request.Header, g.routes.table)
	if g.route, err = match(g.routes.table, &g.checked); err != nil {
		return err
	}
	return g.follow(host)
}

// follow returns an error if the host is about to handle the request as one that has a stricter route or another lock.
func (g *guardedRequest) follow(host *fiber.Ctx) error {
	path, ok := pathAtHandler(host)
	if !ok {
		return apicall.ErrAmbiguousPath
	}

	q := g.checked
	q.Method = host.Method()
	q.Path = path
	if q == g.checked {
		return nil
	}

	q.Path = strings.Clone(q.Path) // the host reuses its buffer
	target, err := match(g.routes.table, &q)
	if err != nil {
		return err
	}

	held := routekey.FillFromPath(g.route.Lock.Value, g.route.Prefix, describe.Path(&g.request.Request.Header))
	needed := routekey.FillFromPath(target.Lock.Value, target.Prefix, q.Path)
	if g.route.IsWeakerThan(target, q.PreflightFor != "") || (needed != "" && needed != held) {
		g.warnAboutRewrite(host, target)
		return apicall.ErrOtherRoute
	}

	g.checked = q
	return nil
}

// warnAboutRewrite logs at most one refusal per minute, because any client can cause one.
func (g *guardedRequest) warnAboutRewrite(host *fiber.Ctx, target *routing.Route) {
	if !g.first.shared.rewriteWarning.OncePer(time.Minute) {
		return
	}

	const refused = "a request got a 400 because the app was about to handle it under a stricter route; "
	log := g.record.Log.With("route", g.route.Name(), "stricter_route", target.Name())
	if prefix := host.Route().Path; splitAtPrefix(host.Path(), prefix) != host.Path() {
		log.Warn(refused+"Fiber also matches this prefix in the middle of a segment, so if the path is valid, add its handler before "+
			"the prefix's middleware", "prefix", prefix, "request_id", g.record.RequestID)
		return
	}
	log.Warn(refused+"if the app rewrites such requests on purpose, give the first route the same rules in the policy",
		"request_id", g.record.RequestID)
}

// pathAtHandler returns the request's path as the handler of the current Fiber route reads it. ok is false if dot
// segments lead out of that route: Static resolves them first and then cuts off the length of its prefix, whatever is there.
func pathAtHandler(host *fiber.Ctx) (path string, ok bool) {
	path, prefix := host.Path(), host.Route().Path
	mayHaveDots := strings.Contains(path, "..") || strings.Contains(path, "%2e") || strings.Contains(path, "%2E")
	if mayHaveDots && !isBelow(string(host.Request().URI().Path()), leadOf(prefix)) {
		return path, false
	}
	return splitAtPrefix(path, prefix), true
}

// splitAtPrefix returns a path as the handler of a Fiber route reads it. Use and Static match their prefix in the
// middle of a segment, so app.Static("/admin", dir) serves /adminsecret.txt as /admin/secret.txt.
func splitAtPrefix(path, prefix string) string {
	prefix = strings.TrimRight(prefix, "/*")
	last := prefix[strings.LastIndexByte(prefix, '/')+1:]

	rest := path
	for range strings.Count(prefix, "/") {
		_, rest, _ = strings.Cut(rest, "/")
	}
	if last == "" || len(rest) <= len(last) || rest[len(last)] == '/' || !strings.EqualFold(rest[:len(last)], last) {
		return path
	}

	end := len(path) - len(rest) + len(last)
	return path[:end] + "/" + path[end:]
}
