package policy

import (
	"net/netip"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

const maxIPEntries = 10_000

// blockedIPs parses blocked_ips. It accepts an empty list, which is what remains after the last address is unblocked.
func (p *parser) blockedIPs(n *yaml.Node) *IPList {
	if hasNoItems(n) {
		return nil
	}

	list := p.ipList(n)
	for i, entry := range list.Entries() {
		p.warnIfInternal(lineOfItem(n, i), entry)
	}
	return list
}

// internalRanges lists the private and loopback networks. It uses fd00::/8 rather than fc00::/7, because the other half
// of that range isn't in use.
var internalRanges = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("192.168.0.0/16"),
	netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("fd00::/8"), netip.MustParsePrefix("::1/128"),
}

// warnIfInternal warns about a blocked network that covers an entire private or loopback range. Such entries often come
// from public blocklists, which are written for internet-facing firewalls.
func (p *parser) warnIfInternal(line int, blocked netip.Prefix) {
	isCovered := func(internal netip.Prefix) bool {
		return blocked.Bits() <= internal.Bits() && blocked.Contains(internal.Addr())
	}
	if slices.ContainsFunc(internalRanges, isCovered) {
		p.warnf(line, "%s covers a whole private or loopback range, so your own workers and proxies in that range get 403; "+
			"remove it, or list only the addresses that you want to block", blocked)
	}
}

// lineOfItem returns the line number of item i in the list n. A non-list value is treated as a one-item list.
func lineOfItem(n *yaml.Node, i int) int {
	if n.Kind != yaml.SequenceNode {
		return n.Line
	}
	return n.Content[i].Line
}

// allowedIPs parses allowed_ips and returns nil for "any". It rejects "none" and an empty list, which could mean either
// "allow nobody" or "no restriction".
func (p *parser) allowedIPs(n *yaml.Node) *IPList {
	switch isWord := isScalar(n, "!!str"); {
	case isWord && n.Value == "any":
		return nil
	case isWord && n.Value == "none", hasNoItems(n):
		p.errorf(n.Line, "must not be none or empty; list addresses as in [198.51.100.0/24], or write any to allow all; "+
			"to deny all callers, give a route auth: deny, or suspend a project")
		return nil
	}
	return p.ipList(n)
}

func hasNoItems(n *yaml.Node) bool {
	return isEmpty(n) || (n.Kind == yaml.SequenceNode && len(n.Content) == 0)
}

// ipList parses an IP list. It caches the result so that aliases of the list aren't parsed again.
func (p *parser) ipList(n *yaml.Node) *IPList {
	if list, isParsed := p.ipLists[n]; isParsed {
		return list
	}
	if len(n.Content) > maxIPEntries {
		p.errorf(n.Line, "has more than %d entries; combine addresses into networks", maxIPEntries)
		return nil
	}

	p.ipLists[n] = newIPList(listOf(p, n, p.ipEntry))
	return p.ipLists[n]
}

// ipEntry parses an address or a network.
func (p *parser) ipEntry(n *yaml.Node) netip.Prefix {
	text, _, isNetwork := strings.Cut(n.Value, "/")
	address, addressErr := netip.ParseAddr(text)
	network, networkErr := netip.ParsePrefix(n.Value)

	switch {
	case n.Value == "any":
		p.errorf(n.Line, "any isn't an address; to allow all addresses, write allowed_ips: any, without brackets")
	case isPastedList(n):
		p.errorf(n.Line, pastedListAdvice)
	case strings.Contains(n.Value, ","):
		p.errorf(n.Line, "has a comma; put several entries in brackets, as in [203.0.113.7, 198.51.100.0/24]")
	case n.Kind == yaml.MappingNode:
		p.errorf(n.Line, "must be an address, not a mapping; if an IPv6 address ends with a colon, put it in quotes")
	case addressErr != nil, !isScalar(n, "!!str"):
		p.errorf(n.Line, `must be an IP address or a network, as in [203.0.113.7, "2001:db8::/64"], not %s; host names aren't resolved`, describe(n))
	case address.Zone() != "":
		p.errorf(n.Line, "%s has a zone; remove the %% and the name after it", address.WithZone(""))
	case !isNetwork:
		return netip.PrefixFrom(address.Unmap(), address.Unmap().BitLen())
	case networkErr != nil:
		p.errorf(n.Line, "%s needs a prefix length from 0 to %d after its slash", address, address.BitLen())
	case address.Is4In6():
		p.errorf(n.Line, "%s is an IPv4-mapped network; write it in IPv4, as in 198.51.100.0/24", network)
	case network != network.Masked():
		p.errorf(n.Line, "%s has host bits set; write %s for the network, or %s for the single address", network, network.Masked(), address)
	default:
		return network
	}
	return netip.Prefix{}
}

// pastedListAdvice is the error for a published IP list that was pasted into the policy unchanged. Such lists have one
// network per line, and their comments may start with a semicolon.
const pastedListAdvice = `each entry needs its own line that begins with a dash, as in "- 198.51.100.0/24", ` +
	"and comments begin with #, not with a semicolon"

// isPastedList reports whether an entry looks like all or part of a published IP list that was pasted in unchanged. Its
// lines have no leading dashes, so YAML joins them into one string. If one of its ";" comments contains a colon, YAML
// parses it as a mapping instead.
func isPastedList(n *yaml.Node) bool {
	if n.Kind == yaml.MappingNode && len(n.Content) > 0 {
		n = n.Content[0]
	}

	words := strings.Fields(n.Value)
	return strings.Contains(n.Value, ";") || (len(words) > 1 && isAddressOrNetwork(words[0]))
}

// isPastedLine reports whether a line of invalid YAML appears to come from a public IP list.
func isPastedLine(line string) bool {
	line, _, _ = strings.Cut(line, "#")
	entry, _, hasSemicolon := strings.Cut(line, ";")
	entry = strings.TrimSpace(entry)

	if hasSemicolon {
		return entry == "" || isAddressOrNetwork(strings.TrimPrefix(entry, "- "))
	}
	return isAddressOrNetwork(entry)
}

func isAddressOrNetwork(text string) bool {
	address, _, _ := strings.Cut(text, "/")
	_, err := netip.ParseAddr(address)
	return err == nil && !strings.ContainsAny(text, ", ")
}
