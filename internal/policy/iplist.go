package policy

import (
	"fmt"
	"net/netip"
	"slices"
	"sort"
	"strings"
)

// IPList is the value of blocked_ips or allowed_ips. It's immutable. A nil IPList has no entries and means that no list
// is configured.
type IPList struct {
	entries []netip.Prefix // in file order
	merged  []netip.Prefix // entries merged into as few networks as possible, sorted
}

func newIPList(entries []netip.Prefix) *IPList {
	var merged []netip.Prefix
	for _, next := range slices.SortedFunc(slices.Values(entries), netip.Prefix.Compare) {
		if len(merged) > 0 && merged[len(merged)-1].Overlaps(next) { // already covered: a network sorts before its subnets
			continue
		}

		// If this entry and the previous one are the two halves of a larger network, replace them with that network.
		// The Covers method then needs only one lookup per network.
		for len(merged) > 0 && next.Bits() > 0 && parentOf(merged[len(merged)-1]) == parentOf(next) {
			merged = merged[:len(merged)-1]
			next = parentOf(next)
		}
		merged = append(merged, next)
	}
	return &IPList{entries: entries, merged: merged}
}

// parentOf returns the enclosing network whose prefix is one bit shorter.
func parentOf(network netip.Prefix) netip.Prefix {
	return netip.PrefixFrom(network.Addr(), network.Bits()-1).Masked()
}

// Contains reports whether address is in the list. IPv4-mapped addresses are treated as IPv4.
func (l *IPList) Contains(address netip.Addr) bool {
	_, found := l.find(address.Unmap().WithZone(""))
	return found
}

// Covers reports whether l contains every address in other.
func (l *IPList) Covers(other *IPList) bool {
	return l == other || !slices.ContainsFunc(other.Entries(), func(entry netip.Prefix) bool {
		network, found := l.find(entry.Addr())
		return !found || network.Bits() > entry.Bits()
	})
}

// find returns the merged network that contains address.
func (l *IPList) find(address netip.Addr) (network netip.Prefix, found bool) {
	if l == nil {
		return network, false
	}

	after := sort.Search(len(l.merged), func(i int) bool { return address.Less(l.merged[i].Addr()) })
	if after == 0 {
		return network, false
	}
	network = l.merged[after-1]
	return network, network.Contains(address)
}

// Entries returns the entries in file order. The caller must not modify them.
func (l *IPList) Entries() []netip.Prefix {
	if l == nil {
		return nil
	}
	return l.entries
}

// String returns the first few entries, followed by a count of the rest.
func (l *IPList) String() string {
	const shown = 8
	var texts []string
	for i, entry := range l.Entries() {
		switch {
		case i == shown:
			return fmt.Sprintf("%s and %d more", strings.Join(texts, ", "), len(l.entries)-shown)
		case entry.IsSingleIP():
			texts = append(texts, entry.Addr().String())
		default:
			texts = append(texts, entry.String())
		}
	}
	return strings.Join(texts, ", ")
}

// BlockedIPs returns the value of blocked_ips, or nil.
func (p *Policy) BlockedIPs() *IPList { return p.orDefault().blockedIPs }
