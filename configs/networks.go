package configs

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Networks is a list of IP networks.
type Networks []netip.Prefix

// Contains reports whether an address is in one of the networks.
func (n Networks) Contains(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	return slices.ContainsFunc(n, func(network netip.Prefix) bool { return network.Contains(address) })
}

// String returns the networks, separated by commas.
func (n Networks) String() string {
	var texts []string
	for _, network := range n {
		texts = append(texts, network.String())
	}
	return strings.Join(texts, ",")
}

// UnmarshalText parses a comma-separated list of CIDR networks and single addresses.
func (n *Networks) UnmarshalText(text []byte) error {
	var networks Networks
	for item := range strings.SplitSeq(string(text), ",") {
		network, err := parseNetwork(strings.TrimSpace(item))
		if err != nil {
			return err
		}
		networks = append(networks, network)
	}
	*n = networks
	return nil
}

// parseNetwork parses a network or a single address. It rejects host bits, as in 10.0.0.1/8.
func parseNetwork(text string) (netip.Prefix, error) {
	if strings.EqualFold(text, "unix") { // Unix socket peers have no address, so treat them as 0.0.0.0, as Fiber does
		text = "0.0.0.0"
	}
	if address, err := netip.ParseAddr(text); err == nil && address.Zone() == "" {
		address = address.Unmap()
		return netip.PrefixFrom(address, address.BitLen()), nil
	}

	network, err := netip.ParsePrefix(text)
	switch {
	case err != nil || network.Addr().Is4In6():
		return netip.Prefix{}, fmt.Errorf("%q is not a network; use something like 10.0.0.0/8,192.168.1.7", text)
	case network != network.Masked():
		return netip.Prefix{}, fmt.Errorf("%q has host bits set; use %s for the network", text, network.Masked())
	}
	return network, nil
}
