package middleware

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/testkit"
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

func TestIPLists_WarnOnceAboutAnUndeclaredProxy(t *testing.T) {
	const list, header = "projects: {PROJECT: {allowed_ips: [127.0.0.0/8]}}", "X-Forwarded-For: 127.0.0.9\r\n"
	for name, test := range map[string]struct {
		policy, header string
		trusted        configs.Networks
		want           int
	}{
		"undeclared": {list, header, nil, 1},
		"declared":   {list, header, configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}, 0},
		"no proxy":   {list, "", nil, 0},
		"no list":    {"{}", header, nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, released)
			log := testkit.CaptureLog(t)
			f.useList(test.policy)
			f.locks.Trusted = test.trusted

			_, send := dial(t, listen(t, f.app, nil))
			for range 2 {
				send("DELETE /locks/a HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + f.key + "\r\n" + test.header + "\r\n")
			}
			if got := log.Count("GATEWAY_TRUSTED_PROXIES", "127.0.0.1"); got != test.want {
				t.Errorf("two requests caused %d warnings, want %d: %s", got, test.want, log)
			}
		})
	}
}
