package routing

import (
	"regexp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// WebDAV's MOVE and COPY write to the path in their Destination header. A request is admitted by its own path's route, so
// the destination's route must not be stricter.

// mightWriteToStricter reports whether a request that r and bare admit could evade the checks of its destination's
// route. bare may be nil.
func (t *Table) mightWriteToStricter(q *Request, r, bare *Route) bool {
	if len(t.routes) == 1 {
		return false
	}
	sent := strings.TrimSuffix(q.Destinations, "\n")
	if strings.ContainsAny(sent, "\n\t") { // servers may join headers and drop tabs
		return true
	}

	evades := func(other *Route) bool { return q.evades(r, other) && (bare == nil || q.evades(bare, other)) }
	hasStricter := func(all *areas) bool { return slices.ContainsFunc(*all, func(a area) bool { return evades(a.route) }) }
	held := routekey.FillFromPath(r.Lock.Value, r.Prefix, q.Path)

	for _, path := range r.destinationPaths(sent, q.Path) {
		to, toBare, err := t.match(&Request{Method: q.Method, Path: path})
		if err != nil || evades(to) || (toBare != nil && evades(toBare)) {
			return true
		}
		if to.Lock.Value != "" && routekey.FillFromPath(to.Lock.Value, to.Prefix, path) != held {
			return true
		}

		// The header is forwarded verbatim, so it can also name a path that clients reach under another prefix.
		parsed, _ := parsePath(path, nil) // match has parsed it
		reaches := func(n hostNode) bool { return n.root.mightReach(parsed, hasStricter) }
		if t.hasRewrites && (r.isTooCostly(parsed) || slices.ContainsFunc(r.nodes, reaches)) {
			return true
		}
	}
	return false
}

var schemeAndHost = regexp.MustCompile(`^([A-Za-z][A-Za-z0-9+.-]*:)?(//[^/\\?#]*)?`)

// destinationPaths returns the paths to which r's upstream might resolve a Destination header. source is the
// request's own path.
func (r *Route) destinationPaths(sent, source string) []string {
	path := schemeAndHost.ReplaceAllString(sent, "")

	paths := []string{path}
	switch {
	case !strings.HasPrefix(path, "/"): // servers resolve it against the root or the request's path
		directory := source[:strings.LastIndexByte(source, '/')+1]
		paths = []string{"/" + path, directory + path}
	case strings.HasPrefix(sent, "//"): // the host may be read as a segment
		paths = append(paths, sent)
	}

	for _, path := range slices.Clone(paths) {
		if end := strings.IndexAny(path, "?#"); end >= 0 {
			paths = append(paths, path[:end])
		}
	}

	// The upstream may read them as its own paths, which clients reach under the route's prefix.
	for _, path := range slices.Clone(paths) {
		rest, isBelow := strings.CutPrefix(path, r.Target.Path+"/")
		if public := r.Stripped + "/" + rest; isBelow && public != path {
			paths = append(paths, public)
		}
	}
	return paths
}
