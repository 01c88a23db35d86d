package routing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// Patterns are matched against the path that the client sends. A client can therefore bypass them if strip_prefix or a
// path in the upstream URL exposes the same upstream paths under another prefix.

// entrance is one way to reach an upstream. It pairs a forwarding route with that route's paths as the upstream sees them.
type entrance struct {
	route *Route
	paths routekey.Key
}

func entranceOf(r *Route) entrance {
	kept := r.key.Segments[strings.Count(r.Stripped, "/"):]
	return entrance{r, routekey.Key{Segments: slices.Concat(routekey.Split(r.Target.Path), kept), IsExact: r.key.IsExact}}
}

// sentAs maps an upstream path back to the path that a client would send to reach it through e.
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

// otherEntrance returns an error message if r is a pattern whose paths are also reachable under another prefix.
// Otherwise it returns "".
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
				return fmt.Sprintf("a client could bypass this route by sending %s as %s, because %s leads to the same path at the upstream; "+
					"deny one of the two prefixes, or give them different paths at the upstream",
					displayPath(direct.Path()), displayPath(around.Path()), other.route.Name())
			}
		}
	}
	return ""
}

// guards reports whether a pattern actually applies to a path that it matches. It returns false if the path belongs to
// a more specific plain route nested in the pattern.
func (t *Table) guards(pattern *Route, path string) bool {
	plain := t.Covering(path)
	return plain == pattern.Base || !pattern.key.Contains(&plain.key)
}

// leadsTo reports whether a client can reach path through the given plain route. It also tries adding a suffix such as
// .json, because a client can do that to avoid matching a longer plain route.
func (t *Table) leadsTo(path string, plain *Route) bool {
	return t.Covering(path) == plain || t.Covering(path+".json") == plain
}
