package lockapi

import (
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// useList sets the fixture's policy. PROJECT in the text is replaced with the fixture's project ID.
func (f *fixture) useList(text string) {
	f.T.Helper()
	parsed, err := policy.Parse("p", []byte(strings.ReplaceAll(text, "PROJECT", f.Project.String())))
	if err != nil {
		f.T.Fatal(err)
	}
	f.locks.Policy = func() *policy.Policy { return parsed }
}

func TestIPLists_ExemptOnlyRenewalsReleasesAndTheConsole(t *testing.T) {
	for _, list := range []string{"blocked_ips: [0.0.0.0/0]", "projects: {PROJECT: {allowed_ips: [192.0.2.1]}}"} {
		decisions := 0
		f := newFixture(t, func() (store.Decision, error) {
			decisions++
			return requesttest.Released()
		})
		f.useList(list)

		for line, isExempt := range map[string]bool{
			"PATCH /locks/a/lease": true, "DELETE /locks/a/lease": true,
			"POST /locks/a/lease": false, "PUT /locks/a/lease": false, "DELETE /locks/a": false, "DELETE /locks/a/job": false,
			"GET /locks/a": false, "GET /locks": false,
		} {
			decisions = 0
			method, path, _ := strings.Cut(line, " ")
			response, _ := f.Send(method, path, `{"ttl_seconds": 5}`)
			if isRefused := response.StatusCode == http.StatusForbidden; isRefused == isExempt || (decisions > 0) != isExempt {
				t.Errorf("%s: %s got %d after %d store calls; want exempt: %t", list, line, response.StatusCode, decisions, isExempt)
			}
		}

		operator := &net.TCPAddr{IP: net.IPv4(203, 0, 113, 7)}
		if _, err := Free(f.App, Freeing{Project: f.Project, Key: "a", FencingToken: 1, Credential: f.Key, Client: operator}); err != nil {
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
