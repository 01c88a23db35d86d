package configs

import (
	"fmt"
	"slices"
	"strings"
)

// Hosts is a list of host names and IP addresses.
type Hosts []string

// Contains reports whether a host is in the list, ignoring case.
func (h Hosts) Contains(host string) bool {
	return slices.ContainsFunc(h, func(known string) bool { return strings.EqualFold(known, host) })
}

// String returns the hosts, separated by commas.
func (h Hosts) String() string { return strings.Join(h, ",") }

// UnmarshalText parses a comma-separated list of hosts without ports.
func (h *Hosts) UnmarshalText(text []byte) error {
	var hosts Hosts
	for item := range strings.SplitSeq(string(text), ",") {
		host := strings.TrimSpace(item)
		if host == "" || strings.Count(host, ":") == 1 || strings.ContainsAny(host, "/*[] ") {
			return fmt.Errorf("%q is not a host name; use something like gateway.internal,gateway.example", host)
		}
		hosts = append(hosts, host)
	}
	*h = hosts
	return nil
}
