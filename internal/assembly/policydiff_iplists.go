package assembly

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

// ipListChanges lists the entries added to or removed from each IP list. The result may be cut short after
// maxLoggedChanges changes.
func ipListChanges(before, after *policy.Policy, projects []uuid.UUID) (all []string) {
	note := func(list string, was, is *policy.IPList) {
		if len(all) > maxLoggedChanges || isSameList(was, is) {
			return
		}
		for _, entry := range entriesNotIn(is, was) {
			all = append(all, list+": added "+entry.String())
		}
		for _, entry := range entriesNotIn(was, is) {
			all = append(all, list+": removed "+entry.String())
		}
	}

	note("blocked_ips", before.BlockedIPs(), after.BlockedIPs())

	was, is := ownLists(before), ownLists(after)
	both := maps.Clone(was)
	maps.Copy(both, is)
	for _, prefix := range slices.Sorted(maps.Keys(both)) {
		note("allowed_ips of route "+prefix, was[prefix], is[prefix])
	}

	for _, id := range projects {
		if was, is := before.Project(id).AllowedIPs, after.Project(id).AllowedIPs; was != nil || is != nil {
			note("allowed_ips of "+projectLabel(before, after, id), was, is)
		}
	}
	return all
}

// ownLists returns the allowed_ips lists that routes define rather than inherit, keyed by route prefix.
func ownLists(p *policy.Policy) map[string]*policy.IPList {
	lists := map[string]*policy.IPList{}
	for _, route := range p.Routes() {
		if route.AllowedIPs.From == route.Prefix {
			lists[route.Prefix] = route.AllowedIPs.Value
		}
	}
	return lists
}

// entriesNotIn returns the entries that are in the first list but not the second.
func entriesNotIn(list, other *policy.IPList) []netip.Prefix {
	known := map[netip.Prefix]bool{}
	for _, entry := range other.Entries() {
		known[entry] = true
	}
	return slices.DeleteFunc(slices.Clone(list.Entries()), func(entry netip.Prefix) bool { return known[entry] })
}

// isSameList reports whether a and b are equal. It's much faster than reflect.DeepEqual, which matters when many routes
// or projects share a long list.
func isSameList(a, b *policy.IPList) bool { return slices.Equal(a.Entries(), b.Entries()) }
