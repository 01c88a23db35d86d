package policy

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestIPList_MatchesLinearSearchOnRandomLists(t *testing.T) {
	var addresses []netip.Addr
	for i := range 16 {
		addresses = append(addresses, netip.MustParseAddr(fmt.Sprint("192.0.2.", i)), netip.MustParseAddr(fmt.Sprintf("::%x", i)))
	}

	random := rand.New(rand.NewPCG(1, 2))
	randomEntries := func(count int) (entries []netip.Prefix) {
		for range count {
			address := addresses[random.IntN(len(addresses))]
			entries = append(entries, netip.PrefixFrom(address, address.BitLen()-random.IntN(4)).Masked())
		}
		return entries
	}
	has := func(entries []netip.Prefix, address netip.Addr) bool {
		return slices.ContainsFunc(entries, func(entry netip.Prefix) bool { return entry.Contains(address) })
	}

	for range 2000 {
		entries, others := randomEntries(random.IntN(16)), randomEntries(2)
		list := newIPList(entries)
		covers := true
		for _, address := range addresses {
			want := has(entries, address)
			if list.Contains(address) != want {
				t.Fatalf("%v contains %s: got %t, want %t", entries, address, !want, want)
			}
			covers = covers && (want || !has(others, address))
		}
		if list.Covers(newIPList(others)) != covers {
			t.Fatalf("%v covers %v: got %t, want %t", entries, others, !covers, covers)
		}
	}
}

func TestIPList_AcceptedNotations(t *testing.T) {
	for _, test := range []struct {
		list, address string
		want          bool
	}{
		{"192.0.2.1", "::ffff:192.0.2.1", true},
		{`["::ffff:192.0.2.1"]`, "192.0.2.1", true},
		{`["::/0"]`, "192.0.2.1", false},
		{`[0.0.0.0/0, "::/0"]`, "192.0.2.1", true},
		{`[0.0.0.0/0, "::/0"]`, "fe80::1%eth0", true},
		{"[2001:DB8::/64, 1:2:3:4:5:6:7:8]", "2001:db8::7", true},
		{"[]", "192.0.2.1", false},
		{"", "192.0.2.1", false},
		{strings.Repeat("\n- 192.0.2.1", maxIPEntries), "192.0.2.1", true},
	} {
		p, err := Parse("p", []byte("blocked_ips: "+test.list))
		if got := p.BlockedIPs().Contains(netip.MustParseAddr(test.address)); got != test.want || err != nil {
			t.Errorf("%.50s contains %s: got %t and %v, want %t", test.list, test.address, got, err, test.want)
		}
	}
}

func TestIPList_Errors(t *testing.T) {
	tooMany := strings.Repeat("\n    - 192.0.2.1", maxIPEntries+1)
	for list, want := range map[string]string{
		"none":                     "must not be none or empty",
		"[]":                       "must not be none or empty",
		"":                         "must not be none or empty",
		`""`:                       "must be an IP address",
		"10.0.0.0/8, 192.0.2.1":    "has a comma",
		"[2001:db8::]":             "in quotes",
		"[any]":                    "without brackets",
		"[office.example]":         "host names",
		"[010.0.0.1]":              "must be an IP address",
		"[[192.0.2.1]]":            "not a list",
		`["fe80::1%eth0"]`:         "has a zone",
		`["fe80::%eth0/64"]`:       "has a zone",
		`["::ffff:192.0.2.0/120"]`: "IPv4-mapped network",
		"[192.0.2.1/24]":           "write 192.0.2.0/24",
		"[192.0.2.0/33]":           "from 0 to 32",
		tooMany:                    "more than 10000",
	} {
		for _, owner := range []string{"routes:\n  /a:", "projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:"} {
			if _, err := Parse("p", []byte(owner+"\n    allowed_ips: "+list)); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("allowed_ips: %.50s gave %v, want an error with %q", list, err, want)
			}
		}
	}
}

func TestIPList_ExplainsHowToFormatPastedBlocklist(t *testing.T) {
	const header = "; A list of networks\n; Last-Modified: Tue, 1 Dec 2026 10:00:00 GMT\n"
	const commented = "192.0.2.0/24 ; case 1\n198.51.100.0/24 ; case 2\n"
	for _, list := range []string{
		"192.0.2.0/24\n198.51.100.0/24\n",
		"2001:db8::/32\n2001:db9::/32\n",
		"192.0.2.1\n192.0.2.2\n",
		"# a list\n192.0.2.0/24\n# more\n198.51.100.0/24\n",
		commented,
		header + commented,
		"; Expires: soon\n",
		"- 192.0.2.0/24 ; case 1\n",
		header + "- 192.0.2.0/24\n",
		"- 192.0.2.0/24\n198.51.100.0/24\n",
	} {
		for _, indent := range []string{"\n", "\n  "} {
			file := "blocked_ips:" + strings.ReplaceAll("\n"+list, "\n", indent)
			_, err := Parse("p", []byte(file))

			isTopLevelField := indent == "\n" && list == "; Expires: soon\n" // it's reported as an unknown field
			if err == nil || !isTopLevelField && !strings.Contains(err.Error(), pastedListAdvice) {
				t.Errorf("%q gave %v, want an error about dashes and comments", file, err)
			}
		}
	}
}

func TestBlockedIPs_WarnsAboutWholeInternalRanges(t *testing.T) {
	for entry, wantsWarning := range map[string]bool{
		"10.0.0.0/8": true, "172.16.0.0/12": true, "192.168.0.0/16": true, "127.0.0.0/8": true, "0.0.0.0/0": true,
		"fc00::/7": true, "fd00::/8": true, "::1/128": true,
		"10.0.0.0/9": false, "127.0.0.1/32": false, "203.0.113.0/24": false, "0.0.0.0/8": false, "fd00:1::/32": false,
	} {
		p, err := Parse("p", fmt.Appendf(nil, "blocked_ips: &list\n- 192.0.2.1\n- %q\nroutes: {/a: {allowed_ips: *list}}", entry))
		if err != nil {
			t.Fatal(err)
		}

		warnings := strings.Join(p.Warnings(), "\n")
		if strings.HasPrefix(warnings, "p:3: blocked_ips: "+entry+" covers") != wantsWarning || len(p.Warnings()) > 1 {
			t.Errorf("blocking %s: got warnings %q, want a warning for that line: %t", entry, warnings, wantsWarning)
		}
	}
}
