package assembly

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
)

// ipListChanges names the entries that were added to a list of IP addresses, or removed from it. It may stop once the log
// has enough.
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

// ownLists returns the allowed_ips of the routes that don't inherit theirs, by prefix.
func ownLists(p *policy.Policy) map[string]*policy.IPList {
	lists := map[string]*policy.IPList{}
	for _, route := range p.Routes() {
		if route.AllowedIPs.From == route.Prefix {
			lists[route.Prefix] = route.AllowedIPs.Value
		}
	}
	return lists
}

// entriesNotIn returns the entries of a list that another one lacks.
func entriesNotIn(list, other *policy.IPList) []netip.Prefix {
	known := map[netip.Prefix]bool{}
	for _, entry := range other.Entries() {
		known[entry] = true
	}
	return slices.DeleteFunc(slices.Clone(list.Entries()), func(entry netip.Prefix) bool { return known[entry] })
}

// isSameList is much faster than reflect.DeepEqual, which matters if many routes or projects share a long list.
func isSameList(a, b *policy.IPList) bool { return slices.Equal(a.Entries(), b.Entries()) }
