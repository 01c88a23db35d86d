package admission

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// slowUsage never finishes a read of all projects, and takes a while for other reads.
type slowUsage struct {
	usage.Storage
	delay time.Duration
}

func (s slowUsage) Read(ctx context.Context, selection usage.Selection, visit func(usage.Period, usage.Entry)) error {
	if selection.Projects == nil {
		<-ctx.Done()
	}
	if !wait.Sleep(ctx, s.delay) {
		return ctx.Err()
	}
	return s.Storage.Read(ctx, selection, visit)
}

func TestQuota_AppliesBeforeAllBalancesAreLoaded(t *testing.T) {
	const (
		exhausted = "requests_per_day: 1"
		strict    = "requests_per_day: 2, when_usage_unavailable: refuse"

		fast, slow, frozen     = time.Millisecond, 6 * time.Second, time.Hour
		usualWait, readTimeout = 2 * time.Second, 10 * time.Second
	)

	client, closed := connect(t)
	_ = client.Close()
	testkit.Eventually(t, "the client has disconnected", func() bool { return socket.PeerClosed(closed) })

	for _, c := range []struct {
		limits    string
		read      time.Duration
		isCrowded bool
		isClosed  bool // true if the client has closed at least its sending side
		want      int
		after     time.Duration
	}{
		{limits: exhausted, read: fast, want: http.StatusTooManyRequests, after: fast},
		{limits: exhausted, read: frozen, want: http.StatusOK, after: usualWait},
		{limits: strict, read: slow, want: http.StatusOK, after: slow},
		{limits: strict, read: frozen, want: http.StatusServiceUnavailable, after: readTimeout},
		{limits: strict, read: fast, isCrowded: true, want: http.StatusOK, after: fast},
		{limits: strict, read: slow, isCrowded: true, want: http.StatusServiceUnavailable, after: usualWait},
		{limits: strict, read: fast, isClosed: true, want: http.StatusOK, after: fast},
		{limits: strict, read: slow, isClosed: true, want: http.StatusServiceUnavailable, after: slow},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newLimitedGateway(t, "routes: {/: {auth: required}}\ndefault: {"+c.limits+"}")
			request := call{sender: "service 192.0.2.1", path: "/"}
			g.send(request)

			g.storage = slowUsage{g.storage, c.read}
			g.sleep(time.Minute) // restarts the meter
			if c.isCrowded {
				request.conn = requesttest.ConnAtCapacity()
				clientconn.BeginRequest(request.conn)
			}
			if c.isClosed {
				request.conn = closed
			}

			began := time.Now()
			if got := g.send(request); got.status != c.want || time.Since(began) != c.after {
				t.Errorf("%+v: the first request after a restart got %d (%s) after %v, want %d after %v",
					c, got.status, got.text, time.Since(began), c.want, c.after)
			}
		})
	}
}

func TestQuota_CallerIsCheckedAgainAfterALongWaitForUsage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newLimitedGateway(t, "routes: {/: {auth: required}}\ndefault: {requests_per_day: 2, when_usage_unavailable: refuse}")
		g.Keys["service"] = requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.Max, KeyID: "k"})
		g.storage = slowUsage{g.storage, 6 * time.Second}
		g.sleep(time.Minute) // restarts the meter

		revoking, err := policy.Parse("policy.yaml", fmt.Appendf(nil, "projects: {%s: {revoked_keys: [k]}}", uuid.Max))
		if err != nil {
			t.Fatal(err)
		}
		var current atomic.Pointer[policy.Policy]
		current.Store(g.policy)
		g.Admission.Policy = current.Load
		time.AfterFunc(time.Second, func() { current.Store(revoking) })

		if got := g.send(call{sender: "service 192.0.2.1", path: "/"}); got.status != http.StatusUnauthorized {
			t.Errorf("a request whose key was revoked while it waited got %d, want 401", got.status)
		}
		if got := g.meter.Balance(uuid.Max, 0).Today.Requests; got != 0 {
			t.Errorf("the project's balance has %d requests, want none", got)
		}
	})
}

// A guard calls its handler right after Admit, so no step that can block may come after the fence check.
func TestAdmit_ChecksFenceAfterRecheckingTheCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newLimitedGateway(t, "routes: {/: {auth: required}}")
		slowCheck := func() *policy.Policy {
			time.Sleep(time.Second) // like a wait for a key set
			g.Counts.FencingToken++
			return g.policy
		}
		g.Counts.OnCall = func() {
			time.Sleep(slowAdmission)
			g.Admission.Policy = slowCheck
		}

		if got := g.send(call{sender: "service 192.0.2.1", path: "/", isFenced: true}); got.status != errFenceEnded.Status {
			t.Errorf("a request whose lease ended while its caller was checked again got %d, want %d", got.status, errFenceEnded.Status)
		}
	})
}
