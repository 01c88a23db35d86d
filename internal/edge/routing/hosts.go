package routing

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/configs/policy"
)

// Routes that share a host can reach the same paths there: with a public /v1 that is stripped, /v1/admin is the
// upstream's /admin. So each host has a tree of its own paths, which says what the routes ask for at each of them.

// claim says that a route's check applies to a path of a host, and to everything below it.
type claim struct {
	route *Route
	via   *Route // the route that leads there: the same, or the one above a route that denies
	path  string // at the host
}

// claims are those to one path. Of several that are alike, it has the first.
type claims []claim

// refusing returns a claim that refuses a request which the route admits, or nil.
func (cs *claims) refusing(r *Route) *claim {
	for i := range *cs {
		if c := &(*cs)[i]; r.access.exceeds(c.route.access) {
			return c
		}
	}
	return nil
}

// opens reports whether a route that strips nothing lets everyone through whom r admits.
func (cs *claims) opens(r *Route) bool {
	return slices.ContainsFunc(*cs, func(c claim) bool { return c.via.Stripped == "" && !r.access.exceeds(c.route.access) })
}

// placement is where a route's paths begin at one of its hosts.
type placement struct {
	host *Tree[claims] // all paths
	here *Tree[claims]
}

// place fills in Route.places and Route.closedBy.
func (t *Table) place() {
	for _, sharing := range t.claimsByHost() {
		host := treeOf(sharing)
		for _, c := range sharing {
			if r := c.route; r == c.via && r.Auth != policy.AuthDeny {
				r.settle(placement{host, host.Below(c.path)})
			}
		}
	}
}

// settle adds a placement. If stripping takes all paths of the route to those of a stricter one, it closes the route.
// That would gain nothing if a route without stripping leaves the same paths open.
func (r *Route) settle(p placement) {
	r.places = append(r.places, p)
	if r.Stripped == "" || r.closedBy != nil {
		return
	}
	if stricter := p.here.value.refusing(r); stricter != nil && !p.here.value.opens(r) {
		r.closedBy = stricter
	}
}

// mightReachStricter reports whether the upstream might take the rest of a path for that of a route which refuses
// somebody whom r admits.
func (r *Route) mightReachStricter(rest string) bool {
	if r.closedBy != nil {
		return true
	}
	isStricter := func(cs *claims) bool { return cs.refusing(r) != nil }
	return slices.ContainsFunc(r.places, func(p placement) bool { return p.here.mightReach(rest, isStricter) })
}

func treeOf(sharing []claim) *Tree[claims] {
	type likeness struct {
		node     *Tree[claims]
		access   *access
		base     string
		stripped bool
	}
	host, seen := &Tree[claims]{}, map[likeness]bool{}
	for _, c := range sharing {
		node := host.Below(c.path)
		if node.value == nil {
			node.value = &claims{}
		}
		if like := (likeness{node, c.route.access, c.via.Target.Path, c.via.Stripped != ""}); !seen[like] {
			seen[like] = true
			*node.value = append(*node.value, c)
		}
	}
	return host
}

// claimsByHost returns the claims to each host. The hosts of a service usually have the same, and then appear once.
func (t *Table) claimsByHost() (groups [][]claim) {
	var hosts []string // in a fixed order, so that the warnings don't change
	byHost := map[string][]claim{}
	add := func(r, via *Route) {
		c := claim{route: r, via: via, path: via.Target.Path + r.matched()[len(via.Stripped):]}
		for _, host := range via.hosts() {
			if byHost[host] == nil {
				hosts = append(hosts, host)
			}
			byHost[host] = append(byHost[host], c)
		}
	}
	for _, r := range t.routes {
		add(r, r)
		if r.Auth != policy.AuthDeny {
			continue
		}
		// It usually names no upstream, and means the paths that it takes away from the route above.
		if above := t.forwardingAbove(r); above != nil {
			add(r, above)
		}
	}
	done := map[*Route][]claim{} // by their first route
	for _, host := range hosts {
		if sharing := byHost[host]; !slices.Equal(done[sharing[0].route], sharing) {
			done[sharing[0].route] = sharing
			groups = append(groups, sharing)
		}
	}
	return groups
}

// forwardingAbove returns the nearest route above r that doesn't deny, or nil.
func (t *Table) forwardingAbove(r *Route) *Route {
	above := t.tree.above(r.Prefix)
	for above != nil && above.Auth == policy.AuthDeny {
		above = t.tree.above(above.Prefix)
	}
	return above
}

// hosts returns the route's hosts, each under its canonical name.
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

// canonical returns one name for all spellings of HOST:PORT. The names of this machine's loopback are one host. Other
// aliases would take DNS, whose answers change.
func canonical(address string) string {
	name, port, _ := net.SplitHostPort(address) // it comes from JoinHostPort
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
	number, _ := strconv.Atoi(port) // it may have leading zeros
	return net.JoinHostPort(name, strconv.Itoa(number))
}

// loopbackNames are those that /etc/hosts usually has.
var loopbackNames = []string{"localhost", "localhost.localdomain", "localhost4", "localhost6", "ip6-localhost", "ip6-loopback"}
