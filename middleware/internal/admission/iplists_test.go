package admission

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

func TestIPLists_CheckTheAddressesBehindAnUndeclaredBalancer(t *testing.T) {
	lists, err := policy.Parse("p", []byte(`
blocked_ips: [10.6.6.6]
routes: {/: {auth: off, allowed_ips: [10.0.0.0/8, 127.0.0.1, 100.64.0.0/10, 169.254.0.0/16, 192.0.2.0/24]}}`))
	if err != nil {
		t.Fatal(err)
	}
	route := &lists.Routes()[0]
	a := &Admission{Policy: func() *policy.Policy { return lists }, Trusted: configs.Networks{netip.MustParsePrefix("172.16.0.1/32")}}

	const outsider = "The IP address 203.0.113.9 in X-Forwarded-For isn't allowed to access this path."
	for _, test := range []struct {
		name, peer string
		reported   []string // the X-Forwarded-For lines
		want       string   // the refusal; empty if the request passes
	}{
		{name: "no balancer", peer: "10.0.0.1"},
		{name: "empty header", peer: "10.0.0.1", reported: []string{""}},
		{name: "allowed client", peer: "10.0.0.1", reported: []string{"192.0.2.7:4711"}},
		{name: "outsider", peer: "10.0.0.1", reported: []string{"203.0.113.9"}, want: outsider},
		{name: "balancer on loopback", peer: "127.0.0.1", reported: []string{"203.0.113.9"}, want: outsider},
		{name: "balancer in the shared range", peer: "100.64.0.1", reported: []string{"203.0.113.9"}, want: outsider},
		{name: "link-local balancer", peer: "169.254.8.1", reported: []string{"203.0.113.9"}, want: outsider},
		{name: "outsider claims an allowed address", peer: "10.0.0.1", reported: []string{"10.0.0.7, 203.0.113.9"}, want: outsider},
		{name: "outsider sends an empty line", peer: "10.0.0.1", reported: []string{"", "203.0.113.9"}, want: outsider},
		{name: "two balancers", peer: "10.0.0.1", reported: []string{"203.0.113.9, 10.0.0.2"}, want: outsider},
		{name: "balancer in front of a trusted proxy", peer: "172.16.0.1", reported: []string{"203.0.113.9", "10.0.0.2"}, want: outsider},
		{name: "blocked client", peer: "10.0.0.1", reported: []string{"10.6.6.6"}, want: "10.6.6.6 in X-Forwarded-For is blocked."},
		{name: "hidden client", peer: "10.0.0.1", reported: []string{"unknown"}, want: "The unknown address in X-Forwarded-For isn't allowed"},
		{name: "office proxy", peer: "192.0.2.7", reported: []string{"192.168.0.5"}},
		{name: "office proxy behind a balancer", peer: "10.0.0.1", reported: []string{"192.168.0.5, 192.0.2.7"}},
		{name: "header can't admit a peer", peer: "192.168.0.5", reported: []string{"10.0.0.7"}, want: "192.168.0.5 isn't allowed"},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := &request.Record{}
			c := &fasthttp.RequestCtx{}
			c.SetRemoteAddr(&net.TCPAddr{IP: net.ParseIP(test.peer)})
			for _, line := range test.reported {
				c.Request.Header.Add("X-Forwarded-For", line)
			}

			err := a.PermitIP(c, r, route)
			if (err == nil) != (test.want == "") || !strings.Contains(fmt.Sprint(err), test.want) {
				t.Errorf("%s reported %q: got %v, want the refusal %q", test.peer, test.reported, err, test.want)
			}
			if admits := a.recheckIP(r)(route); admits != (test.want == "") {
				t.Errorf("%s reported %q: the recheck of an open stream got %t, want %t", test.peer, test.reported, admits, !admits)
			}
		})
	}
}
