package routing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/edge/routekey"
)

// Patterns are matched against the path that the client sends. So they guard nothing if strip_prefix or a path in
// upstream lets a client reach the same paths of the upstream under another prefix.

// entrance is a route that forwards requests, with its paths as the upstream sees them.
type entrance struct {
	route *Route
	paths routekey.Key
}

func entranceOf(r *Route) entrance {
	kept := r.key.Segments[strings.Count(r.Stripped, "/"):]
	return entrance{r, routekey.Key{Segments: slices.Concat(routekey.Split(r.Target.Path), kept), IsExact: r.key.IsExact}}
}

// sentAs returns the path that a client sends to reach one of the entrance's paths at the upstream.
func (e entrance) sentAs(atUpstream []string) routekey.Key {
	kept := atUpstream[len(routekey.Split(e.route.Target.Path)):]
	return routekey.Key{Segments: slices.Concat(routekey.Split(e.route.Stripped), kept)}
}

// entrances returns the entrances of each host.
func (t *Table) entrances() map[string][]entrance {
	byHost := map[string][]entrance{}
	for _, r := range t.routes {
		if !r.Forwards() || r.closedBy != nil {
			continue
		}
		for _, host := range r.hosts() {
			byHost[host] = append(byHost[host], entranceOf(r))
		}
	}
	return byHost
}

// otherEntrance describes the mistake if r is a pattern whose paths can also be reached under another prefix, and otherwise
// returns "".
func (t *Table) otherEntrance(r *Route, byHost map[string][]entrance) string {
	if !r.IsPattern() {
		return ""
	}

	own := entranceOf(r)
	for _, host := range r.hosts() {
		for _, other := range byHost[host] {
			if other.route.Stripped == r.Stripped && other.route.Target.Path == r.Target.Path {
				continue
			}

			shared, overlaps := routekey.Overlap(own.paths, other.paths)
			if !overlaps {
				continue
			}

			direct, around := own.sentAs(shared), other.sentAs(shared)
			if !strings.EqualFold(direct.Path(), around.Path()) && t.guards(r, direct.Path()) && t.leadsTo(around.Path(), other.route.Base) {
				return fmt.Sprintf("a client could get around it by sending %s as %s, because %s leads to the same path at the upstream; "+
					"deny one of the two prefixes, or give them different paths at the upstream",
					displayPath(direct.Path()), displayPath(around.Path()), other.route.Name())
			}
		}
	}
	return ""
}

// guards reports whether a pattern has a say about a path that it matches. It has none if a plain route within it has that path.
func (t *Table) guards(pattern *Route, path string) bool {
	plain := t.Covering(path)
	return plain == pattern.Base || !pattern.key.Contains(&plain.key)
}

// leadsTo reports whether a path belongs to a plain route, at least with a suffix, which a longer plain route wouldn't cover.
func (t *Table) leadsTo(path string, plain *Route) bool {
	return t.Covering(path) == plain || t.Covering(path+".json") == plain
}
