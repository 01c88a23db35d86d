package routing

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/internal/policy"
)

// Routes that share an upstream host can reach the same paths on it. For example, if the public route /v1 strips its
// prefix, /v1/admin arrives as /admin and would bypass the /admin route's checks. Each host therefore gets a tree that
// records which routes guard each of its paths.

// area is a subtree of an upstream host's paths, together with the route that guards it.
type area struct {
	route *Route
	via   *Route // the route that forwards to this area; differs from area.route only for a deny route, where it's an ancestor
	path  string // the path as the host sees it
}

// areas lists the areas rooted at one path. If several are equivalent, only the first is kept.
type areas []area

// stricterThan returns an area whose route is stricter than r, or nil.
func (all *areas) stricterThan(r *Route) *area {
	for i := range *all {
		if a := &(*all)[i]; r.access.isWeakerThan(a.route.access) {
			return a
		}
	}
	return nil
}

// alreadyOpenTo reports whether all of r's callers can already reach these areas through a route without strip_prefix.
func (all *areas) alreadyOpenTo(r *Route) bool {
	return slices.ContainsFunc(*all, func(a area) bool { return a.via.Stripped == "" && !r.access.isWeakerThan(a.route.access) })
}

// hostNode locates a route's area in one host's tree.
type hostNode struct {
	root *Tree[areas]
	here *Tree[areas]
}

// findAreas locates each forwarding route's area on its hosts. It sets Route.nodes and Route.closedBy.
func (t *Table) findAreas() {
	forwarding := map[*Route][]*Route{} // keyed by base route
	for _, r := range t.routes {
		if r.Forwards() {
			forwarding[r.Base] = append(forwarding[r.Base], r)
		}
	}

	for _, sharing := range t.areasByHost() {
		host := treeOf(sharing)
		for _, a := range sharing {
			if a.route != a.via {
				continue
			}
			for _, r := range forwarding[a.route] {
				r.addNode(hostNode{host, host.Below(a.path)})
			}
		}
	}

	nested := slices.DeleteFunc(slices.Clone(t.routes), func(r *Route) bool { return !r.stripsAncestor() })
	slices.SortStableFunc(nested, func(a, b *Route) int { return len(a.Base.Prefix) - len(b.Base.Prefix) }) // parents first
	for _, r := range nested {
		for _, n := range r.nodes {
			r.closedBy = cmp.Or(r.closedBy, r.areaClosedToParent(n))
		}
	}
}

// areaClosedToParent returns a stricter area that r's paths lie in and that r's parent can't reach, or nil. r must strip an
// ancestor's prefix. Adding such a route mustn't open paths that were refused without it, and the search in
// [Route.mightReachStricter] starts below that area.
func (r *Route) areaClosedToParent(n hostNode) *area {
	parent := r.Base.parent
	if parent == nil || n.here.value.alreadyOpenTo(r) {
		return nil
	}

	var closed areas
	if parent.closedBy != nil {
		closed = append(closed, *parent.closedBy)
	}
	if above := n.root.above(r.atUpstream()); above != nil {
		for _, a := range *above {
			if len(a.path) > len(parent.atUpstream()) && parent.access.isWeakerThan(a.route.access) {
				closed = append(closed, a)
			}
		}
	}
	return closed.stricterThan(r)
}

// addNode appends n to r.nodes. It also checks whether strip_prefix maps all of r's paths onto those of a stricter
// route. If so, it sets r.closedBy, which makes r refuse every request. But r stays open if its callers can already
// reach those paths through a route without strip_prefix.
func (r *Route) addNode(n hostNode) {
	r.nodes = append(r.nodes, n)
	if r.Stripped == "" || r.closedBy != nil {
		return
	}

	// A pattern is allowed to be weaker than its base route, so don't compare it with the base route's area. Skip the
	// areas of other strip_prefix routes too, because treeOf may have kept one of them in place of the base route's.
	// This is safe, because the Check function rejects a policy in which such a route reaches the pattern's paths.
	others := *n.here.value
	if r.IsPattern() {
		others = slices.DeleteFunc(slices.Clone(others), func(a area) bool { return a.route == r.Base || a.via.Stripped != "" })
	}
	if stricter := others.stricterThan(r); stricter != nil && !others.alreadyOpenTo(r) {
		r.closedBy = stricter
	}
}

// maxOptionalSteps limits the number of optional steps in a path if the route's hosts have different areas. Each host's
// tree is searched separately, and an optional step never ends a search.
const maxOptionalSteps = 2048

// isTooCostly reports whether mightReachStricter could take too long.
func (r *Route) isTooCostly(rest parsedPath) bool {
	return len(r.nodes) > 1 && rest.countOptional() > maxOptionalSteps
}

// mightReachStricter reports whether the upstream might resolve a path to a route stricter than r. rest is the part of
// the path after the base route's prefix.
func (r *Route) mightReachStricter(rest parsedPath) bool {
	if r.closedBy != nil {
		return true
	}
	isStricter := func(all *areas) bool { return all.stricterThan(r) != nil }
	return slices.ContainsFunc(r.nodes, func(n hostNode) bool { return n.here.mightReach(rest, isStricter) })
}

// treeOf arranges one host's areas into a tree by path, dropping equivalent ones.
func treeOf(sharing []area) *Tree[areas] {
	// Areas with equal keys are equivalent.
	type areaKey struct {
		node     *Tree[areas]
		access   *access
		base     string
		stripped bool
	}

	host := &Tree[areas]{}
	seen := map[areaKey]bool{}
	for _, a := range sharing {
		node := host.Below(a.path)
		if node.value == nil {
			node.value = &areas{}
		}
		if key := (areaKey{node, a.route.access, a.via.Target.Path, a.via.Stripped != ""}); !seen[key] {
			seen[key] = true
			*node.value = append(*node.value, a)
		}
	}
	return host
}

// areasByHost groups the areas by host. Hosts with identical areas, typically replicas of one service, share a group.
func (t *Table) areasByHost() (groups [][]area) {
	var hosts []string // ordered, to keep warnings deterministic
	byHost := map[string][]area{}
	add := func(r, via *Route) {
		a := area{route: r, via: via, path: via.Target.Path + r.basePrefix()[len(via.Stripped):]}
		for _, host := range via.hosts() {
			if byHost[host] == nil {
				hosts = append(hosts, host)
			}
			byHost[host] = append(byHost[host], a)
		}
	}

	for _, r := range t.routes {
		if r.IsPattern() { // see entrances.go
			continue
		}

		add(r, r)
		if r.Auth != policy.AuthDeny {
			continue
		}
		// Even if a deny route has an upstream of its own, it also protects its paths on the upstream of its nearest
		// ancestor that isn't a deny route.
		if above := r.forwardingAbove(); above != nil {
			add(r, above)
		}
	}

	// Skip hosts that have the same areas as an earlier host.
	done := map[*Route][]area{} // the groups so far, keyed by their first route
	for _, host := range hosts {
		if sharing := byHost[host]; !slices.Equal(done[sharing[0].route], sharing) {
			done[sharing[0].route] = sharing
			groups = append(groups, sharing)
		}
	}
	return groups
}

// forwardingAbove returns r's nearest ancestor that isn't a deny route, or nil.
func (r *Route) forwardingAbove() *Route {
	above := r.parent
	for above != nil && above.Auth == policy.AuthDeny {
		above = above.parent
	}
	return above
}

// hosts returns the canonical names of the route's upstream hosts.
func (r *Route) hosts() []string {
	if !r.HasUpstream() {
		return nil
	}
	hosts := r.Target.Addresses()
	for i, address := range hosts {
		hosts[i] = canonical(address)
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// canonical normalizes a HOST:PORT address. All loopback names and addresses map to the same host. Other aliases aren't
// detected, because that would require DNS lookups, whose results can change.
func canonical(address string) string {
	name, port, _ := net.SplitHostPort(address) // can't fail: the address comes from JoinHostPort
	name = strings.TrimSuffix(name, ".")

	isLoopback := strings.HasSuffix(name, ".localhost") || slices.Contains(loopbackNames, name)
	if ip, err := netip.ParseAddr(name); err == nil {
		ip = ip.Unmap()
		name = ip.String()
		isLoopback = ip.IsLoopback() || ip.IsUnspecified() // connecting to 0.0.0.0 reaches this machine
	}
	if isLoopback {
		name = "localhost"
	}

	number, _ := strconv.Atoi(port) // drops leading zeros
	return net.JoinHostPort(name, strconv.Itoa(number))
}

// loopbackNames are the names that /etc/hosts usually gives to loopback.
var loopbackNames = []string{"localhost", "localhost.localdomain", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback"}
