package configs

import (
	"net/netip"
	"testing"
)

func TestNetworks(t *testing.T) {
	var n Networks
	if err := n.UnmarshalText([]byte("10.0.0.0/8, 192.168.1.7,fd00::/8,::1")); err != nil {
		t.Fatal(err)
	}
	if shown := n.String(); shown != "10.0.0.0/8,192.168.1.7/32,fd00::/8,::1/128" {
		t.Errorf("String() = %q, want all four networks in CIDR notation", shown)
	}
	for text, want := range map[string]bool{
		"10.255.0.1": true, "::ffff:10.0.0.1": true, "192.168.1.7": true, "fd12::1": true, "fd12::1%eth0": true, "::1": true,
		"11.0.0.1": false, "192.168.1.8": false, "fe80::1": false, "127.0.0.1": false,
	} {
		if n.Contains(netip.MustParseAddr(text)) != want {
			t.Errorf("Contains(%s) = %v, want %v", text, !want, want)
		}
	}
	if n.Contains(netip.Addr{}) || Networks(nil).Contains(netip.MustParseAddr("10.0.0.1")) {
		t.Error("Contains with an invalid address or an empty list: got true, want false")
	}
	for text, want := range map[string]string{
		"10.0.0.1/8":          `"10.0.0.1/8" has host bits set; use 10.0.0.0/8 for the network`,
		"proxy.example":       `"proxy.example" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
		"10.0.0.0/33":         `"10.0.0.0/33" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
		"10.0.0.0/8,":         `"" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
		"fe80::1%eth0":        `"fe80::1%eth0" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
		"::ffff:10.0.0.0/104": `"::ffff:10.0.0.0/104" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
		"10.0.0.0/8 fd00::/8": `"10.0.0.0/8 fd00::/8" is not a network; use something like 10.0.0.0/8,192.168.1.7`,
	} {
		if err := n.UnmarshalText([]byte(text)); err == nil || err.Error() != want {
			t.Errorf("parsing %q: got error %v, want %q", text, err, want)
		}
	}
}
