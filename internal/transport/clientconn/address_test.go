package clientconn

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
)

func TestHops_FollowsOnlyTrustedProxies(t *testing.T) {
	trusted := configs.Networks{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("fd00::/8")}
	for name, c := range map[string]struct {
		peer  string
		lines []string
		want  string // all hops
	}{
		"no header":              {"10.0.0.1", nil, "10.0.0.1"},
		"untrusted peer":         {"192.0.2.1", []string{"198.51.100.1"}, "192.0.2.1"},
		"trusted peer":           {"10.0.0.1", []string{"198.51.100.1"}, "198.51.100.1 10.0.0.1"},
		"forged by the client":   {"10.0.0.1", []string{"203.0.113.9, 198.51.100.1"}, "198.51.100.1 10.0.0.1"},
		"forged, naming a proxy": {"10.0.0.1", []string{"10.9.9.9, 198.51.100.1, 10.0.0.2"}, "198.51.100.1 10.0.0.2 10.0.0.1"},
		"several lines":          {"10.0.0.1", []string{"203.0.113.9", "198.51.100.1,10.0.0.3", "10.0.0.2"}, "198.51.100.1 10.0.0.3 10.0.0.2 10.0.0.1"},
		"all trusted":            {"10.0.0.1", []string{"10.0.0.3, 10.0.0.2"}, "10.0.0.3 10.0.0.2 10.0.0.1"},
		"not an address":         {"10.0.0.1", []string{"198.51.100.1, unknown, 10.0.0.2"}, "10.0.0.2 10.0.0.1"},
		"empty":                  {"10.0.0.1", []string{""}, "10.0.0.1"},
		"with ports":             {"10.0.0.1", []string{"198.51.100.1:99, [fd00::1]:80"}, "198.51.100.1 fd00::1 10.0.0.1"},
		"in brackets":            {"10.0.0.1", []string{"[2001:db8::1]"}, "2001:db8::1 10.0.0.1"},
		"mapped IPv4":            {"::ffff:10.0.0.1", []string{"::ffff:198.51.100.1"}, "198.51.100.1 10.0.0.1"},
		"zone":                   {"10.0.0.1", []string{"fe80::1%eth0"}, "fe80::1 10.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			var request fasthttp.Request
			for _, line := range c.lines {
				request.Header.Add("X-Forwarded-For", line)
			}
			var client fasthttp.RequestCtx
			client.Init(&request, net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(c.peer), 1)), nil)
			if got := strings.Trim(fmt.Sprint(Hops(nil, &client, trusted)), "[]"); got != c.want {
				t.Errorf("Hops = %q, want %q", got, c.want)
			}
			if got, _, _ := strings.Cut(c.want, " "); Address(&client, trusted).String() != got {
				t.Errorf("Address = %v, want %s", Address(&client, trusted), got)
			}
		})
	}
}

func TestClient_GroupsIPv6ByPrefixExceptForNAT64(t *testing.T) {
	for address, want := range map[string]string{
		"198.51.100.1": "198.51.100.1", "2001:db8::1": "2001:db8::", "64:ff9b::198.51.100.1": "198.51.100.1", "64:ff9b:1::7": "64:ff9b:1::7",
	} {
		if got := Client(netip.MustParseAddr(address)).String(); got != want {
			t.Errorf("Client(%s) = %s, want %s", address, got, want)
		}
	}
}
