package policy

import (
	"cmp"
	"regexp"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// Inherited is a field that a route inherits from the nearest enclosing plain route unless it sets the field itself.
type Inherited[T any] struct {
	Value T      // zero if no route sets the field or it's set to "none"
	From  string // Prefix of the route that sets it; empty if there is none
}

// inheritable parses the value of an inherited field, which may be "none".
func inheritable[T any](n *yaml.Node, route *Route, parse func(*yaml.Node) T) Inherited[T] {
	field := Inherited[T]{From: route.Prefix}
	if !isScalar(n, "!!str") || n.Value != "none" {
		field.Value = parse(n)
	}
	return field
}

func (p *parser) ipLimit(n *yaml.Node) int64 {
	limit, isNumber := wholeNumber(n)
	if !isNumber || limit < 1 || limit > MaxPerMinute {
		p.errorf(n.Line, "must be none, or a whole number from 1 to %d without quotes or separators, not %s", MaxPerMinute, describe(n))
	}
	return limit
}

// bodySize matches the sizes that max_body allows. It excludes 10 and 10m, because other proxies disagree on what they mean.
var bodySize = regexp.MustCompile(`(?i)^\+?(\d+ ?([KMG]i?)?B)$`)

func (p *parser) maxBody(n *yaml.Node) (size int64) {
	if parts := bodySize.FindStringSubmatch(n.Value); parts != nil {
		size, _ = humanize.ParseSize(parts[1]) // 0 if it's too large
	}
	if size == 0 || !isScalar(n, "!!str") {
		p.errorf(n.Line, "must be none, or a whole number above 0 with the unit B, KB, KiB, MB, MiB, GB or GiB, as in 10MiB, not %s", describe(n))
	}
	return size
}

// timeout parses a route's timeout. Unlike other inherited fields, it can't be "none". That would suggest that the
// route has no timeout, but every request has one.
func (p *parser) timeout(n *yaml.Node) time.Duration {
	timeout, err := time.ParseDuration(n.Value)
	switch {
	case isScalar(n, "!!str") && n.Value == "none":
		p.errorf(n.Line, "can't be none, because every request has a timeout; "+
			"use a duration from 1s to 1h, or remove the field to inherit the timeout")
	case err != nil, !isScalar(n, "!!str"), timeout < time.Second, timeout > time.Hour:
		p.errorf(n.Line, "must be a duration from 1s to 1h with its unit, as in 90s or 5m, not %s", describe(n))
	}
	return timeout
}

// inherit fills in each route's unset fields from its parent. Limits are inherited later, by [parser.limitRoutes].
func (p *parser) inherit(plain plainRoutes) {
	routes := p.parentsFirst()
	for _, route := range routes {
		above := cmp.Or(plain.above(route), &Route{})
		route.IPRequestsPerMinute = cmp.Or(route.IPRequestsPerMinute, above.IPRequestsPerMinute)
		route.MaxBody = cmp.Or(route.MaxBody, above.MaxBody)
		route.BufferBody = cmp.Or(route.BufferBody, above.BufferBody)
		route.AllowedIPs = cmp.Or(route.AllowedIPs, above.AllowedIPs)
		route.CORS = cmp.Or(route.CORS, above.CORS)
		route.Timeout = cmp.Or(route.Timeout, above.Timeout)
		route.Lock = cmp.Or(route.Lock, above.Lock)

		inheritUpstream(route, above)
		p.inheritKeys(route, above)
		p.inheritAuth(route, above)
		p.inheritPreflight(route, above)
		p.inheritFilters(route, above)
		p.inheritCost(route, above)
		if route.GroupsFrom == "" {
			route.takeGroups(above)
		}
	}

	// A route whose requests belong to no project only passes a cost and groups on to the routes below it.
	for _, route := range routes {
		if !route.hasProjects() && route.CostFrom != route.Prefix {
			route.TakeCost(&Route{})
		}
		if !route.hasProjects() && route.GroupsFrom != route.Prefix {
			route.takeGroups(&Route{})
		}
	}
}

// hasProjects reports whether the policy lets the route admit requests that count toward a project.
func (r *Route) hasProjects() bool { return r.Auth != authOff && r.Auth != AuthDeny }

func (r *Route) isPublic() bool { return r.Auth == authOff || r.Auth == authOptional }

// inheritAuth gives a route without auth its parent's, unless that would make it public.
func (p *parser) inheritAuth(route, above *Route) {
	if route.Auth != "" {
		return
	}
	if !above.isPublic() {
		route.Auth = above.Auth
		route.Requirement = above.Requirement
		route.AuthFrom = above.AuthFrom
	}

	switch {
	case route.Lock.Value != "" && (route.Auth == "" || route.Auth == authRequired): // no other caller can hold a lock
		route.Auth = string(auth.ServiceRole)
		route.AuthFrom = route.Prefix
	case route.Auth == AuthDeny && route.Plain: // it was probably meant as an exception
		p.routeErrorf(route, "has no fields, so it inherits auth: deny from %.100s and opens nothing; set its auth, or remove the route", route.AuthFrom)
	case route.Auth == AuthDeny && route.Preflight == PreflightForward:
		p.routeErrorf(route, "inherits auth: deny from %.100s, which refuses preflights too; set its auth, or remove preflight", route.AuthFrom)
	}
}

// inheritPreflight passes "preflight: refuse" on to a route that checks credentials. Like "auth: off", forward opens a
// route, so a plain route doesn't inherit it.
func (p *parser) inheritPreflight(route, above *Route) {
	switch {
	case route.CORS.Value != nil && route.Preflight != "":
		p.routeErrorf(route, "has preflight, but the gateway answers preflights itself because %.100s has cors; "+
			"remove preflight, or leave CORS to the API with cors: none on a plain route", route.CORS.From)
	case route.CORS.Value == nil && route.Preflight == "" && above.Preflight == PreflightRefuse && !route.isPublic():
		route.Preflight = above.Preflight
		route.PreflightFrom = above.PreflightFrom
	}
}
