package proxy_test

import (
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// lease returns a stub store decision: the lock is held with this fencing token, and the lease has this much time left.
func lease(token int64, left time.Duration) func() (store.Decision, error) {
	now := time.Date(2026, 7, 20, 14, 0, 0, 0, time.UTC)
	return func() (store.Decision, error) {
		return store.Decision{At: now, Quota: ratelimit.Result{Admitted: true}, Lease: lockcore.Result{
			Verdict: lockcore.Observed, FencingToken: token, ExpiresAt: now.Add(left),
		}}, nil
	}
}

// expiredInTransit reports a lease that expires before the store's reply arrives. Later calls get the decision of next.
func expiredInTransit(next func() (store.Decision, error)) func() (store.Decision, error) {
	var hasReplied atomic.Bool
	return func() (store.Decision, error) {
		if hasReplied.Swap(true) {
			return next()
		}
		time.Sleep(time.Millisecond)
		return lease(12, time.Nanosecond)()
	}
}

func free() (store.Decision, error) {
	return store.Decision{Quota: ratelimit.Result{Admitted: true}, Lease: lockcore.Result{Verdict: lockcore.Observed}}, nil
}

func down() (store.Decision, error) { return store.Decision{}, store.ErrDown }

func TestFence(t *testing.T) {
	t.Parallel()
	silent := func() (store.Decision, error) { return store.Decision{}, store.ErrUnknown }
	service, anon := auth.Grant{Kind: auth.ServiceRole}, auth.Grant{Kind: auth.Anon}
	const fence = "X-Volcano-Fence: report:7=12\r\n"
	for name, c := range map[string]struct {
		headers string
		grant   *auth.Grant
		decide  func() (store.Decision, error)
		off     bool // whether GATEWAY_PROXY_AUTH is off
		status  int
	}{
		"current lease":                      {fence, &service, lease(12, time.Minute), false, 200},
		"current lease, forged expiry":       {fence + "X_Volcano-fence-EXPIRES: 2100\r\n", &service, lease(12, time.Minute), false, 200},
		"current lease, credentials are off": {fence, &service, lease(12, time.Minute), true, 200},
		"a later lease":                      {fence, &service, lease(13, time.Minute), false, 412},
		"in the grace period":                {fence, &service, lease(12, 0), false, 412},
		"free lock":                          {fence, &service, free, false, 412},
		"store unavailable":                  {fence, &service, down, false, 503},
		"no response from the store":         {fence, &service, silent, false, 503},
		"no credential":                      {fence, nil, nil, false, 401},
		"no credential, credentials are off": {fence, nil, nil, true, 401},
		"a credential that can't use locks":  {fence, &anon, nil, false, 403},
		"no token":                           {"X-Volcano-Fence: report:7\r\n", &service, nil, false, 400},
		"invalid key":                        {"X-Volcano-Fence: a/b=12\r\n", &service, nil, false, 400},
		"two fences":                         {fence + fence, &service, nil, false, 400},
		"another spelling isn't a fence":     {"X_Volcano_Fence: report:7=12\r\n", &service, nil, false, 200},
	} {
		t.Run(name, func(t *testing.T) {
			var received http.Header
			upstream := startUpstream(t, func(_ http.ResponseWriter, r *http.Request) { received = r.Header })
			g := startGateway(t, upstream, func(s *configs.Settings) {
				if c.off {
					s.ProxyAuth = configs.ProxyAuthOff
				}
			})
			g.store.decide = c.decide
			authorization := ""
			if c.grant != nil {
				grant := *c.grant
				grant.Project = uuid.New()
				authorization = "Authorization: Bearer " + newCredential(t, grant) + "\r\n"
			}
			client := g.connect()
			client.write("POST /orders HTTP/1.1\r\nHost: x\r\n" + authorization + c.headers + "\r\n")
			response := client.read(http.MethodPost)
			if response.StatusCode != c.status || (received != nil) != (c.status == http.StatusOK) {
				t.Fatalf("fenced request: got status %d, want %d; forwarded: %v", response.StatusCode, c.status, received != nil)
			}
			if c.status == http.StatusServiceUnavailable && response.errorResponse().Outcome != "not_applied" {
				t.Errorf("the response doesn't say that the request had no effect: %s", response.body)
			}
			if limit := response.Header.Get("X-RateLimit-Limit"); limit != "" {
				t.Errorf("uncounted request: got X-RateLimit-Limit %s, want none", limit)
			}
			want := []string{"report:7=12", "2026-07-20T14:01:00.000Z"}
			if c.decide == nil {
				want = []string{"", ""}
			}
			if got := []string{received.Get("X-Volcano-Fence"), received.Get("X-Volcano-Fence-Expires")}; received != nil && (got[0] != want[0] || got[1] != want[1]) {
				t.Errorf("the upstream got fence headers %q, want %q", got, want)
			}
			for name, values := range received {
				if strings.Contains(name, "_") || len(values) > 1 {
					t.Errorf("the upstream got the client's forged header %s: %v", name, values)
				}
			}
		})
	}
}

func TestFence_CheckedAgainAfterWaiting(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		expect string                         // Expect header, if the client waits before sending the body
		left   time.Duration                  // time left on the lease when the request arrives
		later  func() (store.Decision, error) // the store's decision when the request is ready to forward
		status int
	}{
		"the lease was renewed":    {"", time.Nanosecond, lease(12, time.Minute), 200},
		"the lease has ended":      {"", time.Nanosecond, free, 412},
		"the lock has a new owner": {"Expect: 100-continue\r\n", time.Minute, lease(13, time.Minute), 412},
		"the store has failed":     {"Expect: 100-continue\r\n", time.Minute, down, 503},
		"slow store, lease ended":  {"Expect: 100-continue\r\n", time.Minute, expiredInTransit(free), 412},
		"slow store, renewed":      {"Expect: 100-continue\r\n", time.Minute, expiredInTransit(lease(12, time.Minute)), 200},
		"two late replies":         {"Expect: 100-continue\r\n", time.Minute, expiredInTransit(expiredInTransit(free)), 503},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var received http.Header
			upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
				received = r.Header
				w.Header().Set("X-RateLimit-Limit", "set by the upstream")
			})
			limited, err := policy.Parse("test", []byte("default: {requests_per_minute: 2}"))
			if err != nil {
				t.Fatal(err)
			}
			g := startGateway(t, upstream, func(s *configs.Settings) { s.Policy = limited })
			g.store.decide = func() (store.Decision, error) {
				if len(g.store.commands) > 1 {
					return c.later()
				}
				d, err := lease(12, c.left)()
				d.Quota.Limit = 2
				return d, err
			}
			client := g.connect()
			client.write("POST /orders HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nX-Volcano-Fence: report:7=12\r\n" + c.expect +
				"Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole}) + "\r\n\r\n")
			if c.expect != "" {
				client.want("HTTP/1.1 100 Continue\r\n\r\n")
			}
			client.write("abc")
			response := client.read(http.MethodPost)
			if response.StatusCode != c.status || (received != nil) != (c.status == http.StatusOK) {
				t.Errorf("after the wait: got status %d, want %d; forwarded: %v", response.StatusCode, c.status, received != nil)
			}
			if limit := response.Header.Values("X-RateLimit-Limit"); len(limit) != 1 || limit[0] != "2" {
				t.Errorf("the client got X-RateLimit-Limit %q, want only 2", limit)
			}
			if got := received.Get("X-Volcano-Fence-Expires"); received != nil && got != "2026-07-20T14:01:00.000Z" {
				t.Errorf("the upstream got lease expiry %s, want 2026-07-20T14:01:00.000Z", got)
			}
		})
	}
}

func TestFence_CheckedAgainAfterUpstreamRestart(t *testing.T) {
	t.Parallel()
	stopped := redistest.FreeAddr(t)
	g, admitted := startGateway(t, "http://"+stopped), make(chan struct{})
	g.store.decide = func() (store.Decision, error) {
		g.store.decide = free
		close(admitted)
		return lease(12, time.Minute)()
	}
	client := g.connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nX-Volcano-Fence: report=12\r\nAuthorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole}) + "\r\n\r\n")
	receive(t, admitted, "the first check")
	time.Sleep(200 * time.Millisecond)
	restarted, err := net.Listen("tcp", stopped)
	if err != nil {
		t.Fatal(err)
	}
	defer restarted.Close() //nolint:errcheck // test cleanup
	client.read(http.MethodPost).want(t, "the lease has ended meanwhile", "412")
}
