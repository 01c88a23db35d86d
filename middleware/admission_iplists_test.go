package middleware

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/lockcore/store"
)

// useList sets the fixture's policy. PROJECT in the text is replaced with the fixture's project ID.
func (f *fixture) useList(text string) {
	f.t.Helper()
	parsed, err := policy.Parse("p", []byte(strings.ReplaceAll(text, "PROJECT", f.project.String())))
	if err != nil {
		f.t.Fatal(err)
	}
	f.locks.Policy = func() *policy.Policy { return parsed }
}

func TestIPLists_ExemptOnlyRenewalsReleasesAndTheConsole(t *testing.T) {
	for _, list := range []string{"blocked_ips: [0.0.0.0/0]", "projects: {PROJECT: {allowed_ips: [192.0.2.1]}}"} {
		decisions := 0
		f := newFixture(t, func() (store.Decision, error) {
			decisions++
			return released()
		})
		f.useList(list)

		for line, isExempt := range map[string]bool{
			"PATCH /locks/a/lease": true, "DELETE /locks/a/lease": true,
			"POST /locks/a/lease": false, "PUT /locks/a/lease": false, "DELETE /locks/a": false, "DELETE /locks/a/job": false,
			"GET /locks/a": false, "GET /locks": false,
		} {
			decisions = 0
			method, path, _ := strings.Cut(line, " ")
			response, _ := f.send(method, path, `{"ttl_seconds": 5}`)
			if isRefused := response.StatusCode == http.StatusForbidden; isRefused == isExempt || (decisions > 0) != isExempt {
				t.Errorf("%s: %s got %d after %d store calls; want exempt: %t", list, line, response.StatusCode, decisions, isExempt)
			}
		}

		operator := &net.TCPAddr{IP: net.IPv4(203, 0, 113, 7)}
		if _, err := Free(f.app, Freeing{Project: f.project, Key: "a", FencingToken: 1, Credential: f.key, Client: operator}); err != nil {
			t.Errorf("%s: the console can't free a lock: %v", list, err)
		}
	}
}

func TestIPLists_EndAWaitAfterAReload(t *testing.T) {
	for _, list := range []string{"blocked_ips: [0.0.0.0/0]", "projects: {PROJECT: {allowed_ips: [192.0.2.1]}}"} {
		testWaiting(t, func(t *testing.T, w *waitingTest) {
			var current atomic.Pointer[policy.Policy]
			current.Store(w.locks.Policy())
			w.useList(list)
			reloaded := w.locks.Policy()
			w.locks.Policy = current.Load

			holder := uuid.New()
			<-w.acquire(holder, "")
			waiter := w.acquire(uuid.New(), "wait=50")
			current.Store(reloaded)
			w.release(holder)

			if got := <-waiter; got.status != http.StatusForbidden {
				t.Errorf("after a reload to %s and a release, the waiter got %v; want 403", list, got)
			}
		})
	}
}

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
			r := &Record{}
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
