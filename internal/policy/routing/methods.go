package routing

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// This file checks for paths that are less protected for one method than for another.

var writeMethods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// ignoreMethodField returns the advice to set api_ignores_method_field on r's base route.
func ignoreMethodField(r *Route) string {
	return "add api_ignores_method_field: true to " + r.Base.Name() + ". Rails and Laravel read it by default, so turn that off first"
}

// addMethodRoutes returns the advice to add routes for the given methods at r's path, which a broader route now handles.
//
// It suggests patterns, which keep the base route's upstream, prefix stripping, key settings and secret. A single plain
// route would be shorter, but it would inherit none of those, and strip_prefix would remove a longer prefix.
func addMethodRoutes(r *Route, methods []string, broader *Route) string {
	var routes []string
	for _, method := range methods {
		routes = append(routes, method+" "+r.withAllBelow())
	}
	return fmt.Sprintf("add the %s %s with the %s that you intend%s", humanize.Plural(len(routes), "route"), listOf(routes, "and"),
		r.checksBeyond(broader), notInherited(broader, "the other route's"))
}

// writesLeftTo returns the write methods for which a broader route handles r's path or subpaths. It omits a method if the
// route that [addMethodRoutes] suggests for it would override a third route, which may be stricter. It checks only
// r's sample paths, so it misses a deeper pattern with an earlier wildcard.
func (t *Table) writesLeftTo(broader, r *Route) (methods []string) {
	own := t.candidatesAt(r, r.key.Path())
	below := t.candidatesAt(r, r.exampleBelow())

	for _, method := range writeMethods {
		added := routekey.Key{Method: method, Segments: r.key.Segments}
		isOverridden := func(other *Route) bool {
			return other != broader && added.Beats(&other.key) && other.key.Contains(&added)
		}

		current := []*Route{own.route(method), below.route(method)}
		if slices.Contains(current, broader) && !slices.ContainsFunc(current, isOverridden) {
			methods = append(methods, method)
		}
	}
	return methods
}

// requestsLeftTo describes the requests that a broader route handles, given the methods from [Table.writesLeftTo]. A
// route like DELETE /orders/{id}/* covers all of r's subpaths, which leaves only the collection open to that method.
func (t *Table) requestsLeftTo(broader, r *Route, methods []string) string {
	below := t.candidatesAt(r, r.exampleBelow())
	var openBelow, coveredBelow, parts []string
	for _, method := range methods {
		if handler := below.route(method); handler == broader || handler.key.IsExact {
			openBelow = append(openBelow, method)
		} else {
			coveredBelow = append(coveredBelow, method)
		}
	}

	if len(openBelow) > 0 {
		parts = append(parts, listOf(openBelow, "or")+" to "+r.withAllBelow())
	}
	if len(coveredBelow) > 0 {
		parts = append(parts, listOf(coveredBelow, "or")+" to "+displayPath(r.key.Path())+" itself")
	}
	return listOf(parts, "and")
}

// postRefusal returns the error that an ordinary POST to one of r's sample paths would get because it might have a
// _method field, or nil.
func (t *Table) postRefusal(r *Route, path string) *StricterRouteError {
	_, _, err := t.choose(r.Base, r.restOf(path), &Request{Method: http.MethodPost, Path: path})
	if refused, ok := errors.AsType[*StricterRouteError](err); ok && refused.ByMethod {
		return refused
	}
	return nil
}

// refusedPost returns a mistake if an ordinary POST to r's path would get a 400, or the zero value. It reports only
// one mistake per base route, because a single setting on that route fixes them all. The flagged map tracks the base
// routes already reported.
func (t *Table) refusedPost(r *Route, flagged map[*Route]bool) mistake {
	if flagged[r.Base] {
		return mistake{}
	}

	for _, path := range r.examples() {
		refused := t.postRefusal(r, path)
		if refused == nil {
			continue
		}

		flagged[r.Base] = true
		text := fmt.Sprintf("every POST to %s would get 400, because a _method field in its body could change its method: %v. "+
			"If the API never reads that field, %s", displayPath(path), refused, ignoreMethodField(r))

		// The setting may be safe for one upstream and unsafe for another.
		return mistake{route: r, text: text, remedy: "ignore _method at " + r.Target.Host + r.Target.Path, fixAt: r.Base}
	}
	return mistake{}
}

// openWrites returns the cases of [Table.refusedPost] in which a route restricts GET but leaves POST to a broader route.
// The usual advice would open the path to writes from callers that can't read it.
// It adds their paths to reported, because GET /a and GET /a/* need the same routes.
func (t *Table) openWrites(reported map[string]bool) (found []mistake) {
	for _, r := range t.routes {
		if r.key.Method != http.MethodGet || reported[r.key.Path()] {
			continue
		}

		if m := t.openWritesAt(r); m.text != "" {
			reported[r.key.Path()] = true
			found = append(found, m)
		}
	}
	return found
}

// openWritesAt returns the mistake that [Table.openWrites] reports for the GET pattern r, or the zero value.
func (t *Table) openWritesAt(r *Route) mistake {
	for _, path := range r.examples() {
		found := t.candidatesAt(r, path)
		broader := found.route(http.MethodPost)

		isPostDeliberate := broader.HasMethod() || r.key.Contains(&broader.key)
		restrictsReads := found.route(http.MethodGet) == r && broader.access.hasOtherCallers(r.access)
		if isPostDeliberate || !restrictsReads || t.postRefusal(r, path) == nil {
			continue
		}

		open := t.writesLeftTo(broader, r)
		if !slices.Contains(open, http.MethodPost) {
			continue
		}

		text := fmt.Sprintf("doesn't restrict %s, so those requests belong to %s, which allows %s. To restrict them, %s%s. "+
			"If those requests should stay open and the API never reads a _method field, %s",
			listOf(open, "or"), broader.Name(), broader.callers(), addMethodRoutes(r, open, broader), orDenyBase(r, broader), ignoreMethodField(r))
		remedy := fmt.Sprintf("take %v from %s, under %s, with %s", open, broader.Name(), r.Base.Name(), r.checksBeyond(broader))
		return mistake{route: r, text: text, remedy: remedy, fixAt: r}
	}
	return mistake{}
}

// unlistedMethods returns a mistake if the policy lists a path's methods one by one, but omits one that lets callers
// refused by r modify or delete data there. Otherwise it returns the zero value. The reported map tracks the paths that
// already have such a mistake.
func (t *Table) unlistedMethods(r *Route, reported map[string]bool) mistake {
	// DELETE is often the only restricted method on purpose.
	if !r.HasMethod() || r.key.Method == http.MethodDelete || reported[r.key.Path()] {
		return mistake{}
	}

	for _, path := range r.examples() {
		found := t.candidatesAt(r, path)
		broader := found.route(otherMethods)
		if !found.listsMethodsToRestrict(r, broader) {
			continue
		}

		// If only POST is open, it may be deliberate, as for a contact form.
		open := t.writesLeftTo(broader, r)
		if len(open) == 0 || slices.Equal(open, []string{http.MethodPost}) {
			continue
		}

		reported[r.key.Path()] = true
		return mistake{route: r, text: fmt.Sprintf("callers that it refuses can still send %s, because those requests belong to %s, which allows %s; %s",
			t.requestsLeftTo(broader, r, open), broader.Name(), broader.callers(), addMethodRoutes(r, open, broader))}
	}
	return mistake{}
}

// listsMethodsToRestrict reports whether r is one of several patterns for its path that seem meant to replace the
// broader route there.
func (c *candidates) listsMethodsToRestrict(r, broader *Route) bool {
	// A lone pattern is normal, because the API often has no other method there.
	hasSibling := slices.ContainsFunc(routekey.Methods, func(method string) bool {
		other := c.route(method)
		return other != r && other.HasMethod() && slices.Equal(other.key.Segments, r.key.Segments)
	})
	restricts := c.route(r.key.Method) == r && r.admitsFewerThan(broader)

	// If the broader route requires a permission that reads don't need, it's the intended rule for writes.
	isRuleForWrites := !containsAll(c.route(http.MethodGet).access.permissions, broader.access.permissions)

	return hasSibling && restricts && broader.Forwards() && !isRuleForWrites
}

// admitsFewerThan reports whether other admits every caller that r admits, and more.
func (r *Route) admitsFewerThan(other *Route) bool {
	return other.access.hasOtherCallers(r.access) && !r.access.hasOtherCallers(other.access)
}

// liftedMethod returns a mistake if r, a route without a method, overrides the stricter auth of a method-specific
// pattern, or the zero value. For example, /posts takes precedence over "DELETE /*" because its path is longer.
func (t *Table) liftedMethod(r *Route) mistake {
	if r.key.Method != "" || !r.Forwards() {
		return mistake{}
	}

	for _, path := range r.examples() {
		found := t.candidatesAt(r, path)
		for _, method := range routekey.Methods {
			lifted := found.best(func(other *Route) bool { return other.key.Method == method })
			if lifted == nil || found.route(method) != r || !t.isLiftedBy(lifted, r) {
				continue
			}

			own := r.withAllBelow()
			if r.key.IsExact {
				own = r.Prefix
			}
			return mistake{route: r, text: fmt.Sprintf("allows %s, even for %s, because its path takes precedence over that of %s, which allows %s; "+
				"add the route %[2]s %.100[5]s with the auth that you intend%[6]s", r.callers(), method, lifted.Name(), lifted.callers(), own,
				notInherited(r, "this one's"))}
		}
	}
	return mistake{}
}

// isLiftedBy reports whether r admits callers that the pattern is meant to keep out.
//
// A GET pattern usually exists to grant access rather than to restrict it. It counts as a restriction only if it's
// clearly stricter than two routes: r, and the route for some other method at the pattern's own path.
func (t *Table) isLiftedBy(pattern, r *Route) bool {
	if pattern.key.Method != http.MethodGet {
		return r.access.hasOtherCredentials(pattern.access)
	}

	isStricterThan := func(other *Route) bool {
		return other.access.hasOtherCredentials(pattern.access) && !pattern.access.hasOtherCredentials(other.access)
	}
	own := t.candidatesAt(pattern, pattern.key.Path())
	return isStricterThan(r) && slices.ContainsFunc(allMethods, func(method string) bool { return isStricterThan(own.route(method)) })
}
