package e2e

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// selling returns the settings of a gateway that gives each project these limits.
func selling(t *testing.T, upstream, limits string) settings {
	return settings{
		"GATEWAY_UPSTREAM": upstream, "GATEWAY_PROXY_AUTH": "required",
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", "default: {"+limits+"}"),
	}
}

// billed returns the requests and the failed ones of all projects.
func (g *gateway) billed(t *testing.T) string {
	t.Helper()
	total := g.usageTotal(t, "--since", "1d")
	return fmt.Sprint(total.Requests, " requests, ", total.Failed, " failed")
}

// wantBilled waits until billed returns want.
func (g *gateway) wantBilled(t *testing.T, want string) {
	t.Helper()
	if got := testkit.Await(want, func() string { return g.billed(t) }); got != want {
		t.Errorf("billed: %s, want %s", got, want)
	}
}

func TestBills_RequestCostsOnlyOnceItIsSent(t *testing.T) {
	t.Parallel()
	addr := redistest.FreeAddr(t)
	g := start(t, selling(t, "http://"+addr, "requests_per_month: 2"))
	credential := g.mint(t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New()})
	c := g.clientWith(t, credential)
	for range 3 {
		c.do(get("/page")).want(http.StatusBadGateway, "upstream_unavailable")
	}

	// Requests that wait for their body hold the whole quota, until their clients leave.
	waiting := []net.Conn{connect(t, g), connect(t, g)}
	for _, conn := range waiting {
		fmt.Fprintf(conn, "POST / HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n", credential)
		if _, err := conn.Read(make([]byte, 100)); err != nil {
			t.Fatal(err)
		}
	}
	c.do(get("/page")).want(http.StatusTooManyRequests, "rate_limited")
	for _, conn := range waiting {
		_ = conn.Close()
	}
	testkit.Eventually(t, "the whole quota is back", func() bool { return c.do(get("/page")).header.Get("X-RateLimit-Remaining") == "1" })
	g.wantBilled(t, "0 requests, 0 failed")

	arrived, respond := make(chan struct{}), make(chan struct{})
	api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		close(arrived)
		<-respond
		w.WriteHeader(http.StatusInternalServerError)
	}))
	_ = api.Listener.Close()
	var err error
	if api.Listener, err = new(net.ListenConfig).Listen(t.Context(), "tcp", addr); err != nil {
		t.Fatal(err)
	}
	api.Start()
	defer api.Close()

	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = c.send(get("/slow"))
	}()
	<-arrived
	g.wantBilled(t, "1 requests, 0 failed")
	close(respond)
	<-done
	g.wantBilled(t, "1 requests, 1 failed")
}

func TestBills_QuotaCanFailClosed(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--maxmemory", "1")
	strict, lenient := uuid.New(), uuid.New()
	s := selling(t, publish(t, http.StatusOK, "a page"), "")
	s["GATEWAY_AUDIT_HISTORY"] = server.URL()
	s["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml",
		fmt.Sprintf("default: {requests_per_month: 100000}\nprojects: {%s: {when_usage_unavailable: refuse}}", strict))
	g := start(t, s)

	c := g.client(t, strict)
	admitted := 0
	responds := func(status int) func() bool {
		return func() bool {
			got := c.do(get("/page"))
			if got.status == http.StatusOK {
				admitted++
			} else {
				got.want(http.StatusServiceUnavailable, "quota_unavailable")
			}
			return got.status == status
		}
	}
	testkit.Eventually(t, "requests are refused", responds(http.StatusServiceUnavailable))
	g.wantAdmin("/readyz", http.StatusOK, "usage can't be written")
	if got := g.client(t, lenient).do(get("/page")); got.status != http.StatusOK {
		t.Errorf("by default: %v", got)
	}
	c.acquire("job", uuid.New(), 60).want(http.StatusCreated, "")

	server.Client(t).ConfigSet(t.Context(), "maxmemory", "0")
	testkit.Eventually(t, "requests are admitted again", responds(http.StatusOK))
	g.wantBilled(t, fmt.Sprint(admitted+1, " requests, 0 failed"))
}

func TestBills_CheckAndCopyFindTheHistorysOwnServer(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no", "--maxmemory-policy", "allkeys-lru")
	s := selling(t, publish(t, http.StatusOK, "a page"), "")
	s["GATEWAY_AUDIT_HISTORY"] = server.URL()
	g := command(t, s, "serve")
	run := func(args ...string) string {
		t.Helper()
		r := call(t, g.settings, "", args...)
		if r.code != 0 {
			t.Fatalf("%v: %+v", args, r)
		}
		return r.stdout + r.stderr
	}

	said := run("check")
	for _, want := range []string{"usage can be read and written", "evicts keys, so usage can be lost", "loses usage when it restarts"} {
		if !strings.Contains(said, want) {
			t.Errorf("check doesn't say %q:\n%s", want, said)
		}
	}
	backup := boltURL(t)
	if said := run("store", "copy", "env:GATEWAY_STORE", backup); !strings.Contains(said, "no usage was copied") {
		t.Errorf("check has stored a count or a start:\n%s", said)
	}

	g.run()
	g.client(t, uuid.New()).do(get("/page"))
	g.stop()
	run("store", "copy", "env:GATEWAY_STORE", backup)
	server.RestartEmpty(t)
	if said := run("store", "copy", backup, boltURL(t)); !strings.Contains(said, "are left out") {
		t.Errorf("a copy between other stores says:\n%s", said)
	}
	run("store", "copy", backup, "env:GATEWAY_STORE")
	g.run()
	g.wantBilled(t, "1 requests, 0 failed")
}

func TestBills_CheckFindsAGatewayThatCountsElsewhere(t *testing.T) {
	t.Parallel()
	const warning = "some gateways write their usage to GATEWAY_STORE instead"
	cases := together(t)
	defer cases.wait()
	for name, url := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return startRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		cases.run(name, func(t *testing.T) {
			locks, records := url(t), startRedis(t).URL()
			wantWarning := func(when, history string, want bool) {
				t.Helper()
				r := call(t, command(t, settings{"GATEWAY_STORE": locks, "GATEWAY_AUDIT_HISTORY": history}).settings, "", "check")
				if said := r.stdout + r.stderr; r.code != 0 || strings.Contains(said, warning) != want || strings.Contains(said, "it's unknown") {
					t.Errorf("%s, check gave %+v; want the warning: %v", when, r, want)
				}
			}
			wantWarning("before any gateway has run", records, false)

			stray := start(t, settings{"GATEWAY_STORE": locks})
			stray.client(t, uuid.New()).read("key").free()
			untilUsageHas(t, stray, 1) // its heartbeat is stored before its first sums
			wantWarning("while a gateway lacks the setting", records, true)
			wantWarning("if the setting names the lock store", locks, false)

			stray.stop()
			wantWarning("after that gateway has stopped", records, false)
		})
	}
}

func TestBills_FollowTheHistoryToItsOwnServer(t *testing.T) {
	t.Parallel()
	g := start(t, selling(t, publish(t, http.StatusOK, "a page"), ""))
	g.client(t, uuid.New()).do(get("/page"))
	g.stop()

	g.settings["GATEWAY_AUDIT_HISTORY"] = startRedis(t).URL()
	if r := call(t, g.settings, "", "store", "copy", "env:GATEWAY_STORE", "env:GATEWAY_AUDIT_HISTORY"); r.code != 0 {
		t.Fatalf("%+v", r)
	}
	g.run()
	g.wantBilled(t, "1 requests, 0 failed")
}

func TestBills_CountBesideThePreviousRelease(t *testing.T) {
	t.Parallel()
	cases := together(t)
	defer cases.wait()
	for name, url := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return startRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		cases.run(name, func(t *testing.T) {
			s := selling(t, publish(t, http.StatusOK, "a page"), "")
			s["GATEWAY_STORE"] = url(t)
			project := uuid.New()
			previous := startPrevious(t, s)
			previous.client(t, project).do(get("/page"))
			firstDay := time.Now().UTC().Format(time.DateOnly)
			previous.wantBilled(t, "1 requests, 0 failed")
			began := call(t, nil, "", "usage", "--admin", previous.admin, "--since", firstDay).stderr

			current := start(t, s)
			for _, g := range []*gateway{previous, current} {
				g.client(t, project).do(get("/page"))
				g.stop()
				g.run()
			}
			previous.wantBilled(t, "3 requests, 0 failed")
			current.wantBilled(t, "3 requests, 0 failed")
			for _, g := range []*gateway{previous, current} {
				warnings := call(t, nil, "", "usage", "--admin", g.admin, "--since", firstDay).stderr
				if warnings != began || strings.Count(warnings, "warning") != 1 {
					t.Errorf("after the restarts, usage warns %q; want only when counting began, as before: %q", warnings, began)
				}
			}
		})
	}
}

func TestBills_RememberACrashOfAReleaseWithoutHeartbeats(t *testing.T) {
	t.Parallel()
	server := startRedis(t)
	client := server.Client(t)
	row := fmt.Sprintf(`{"name":"old-1","version":"215a077","reported_at":%q}`, time.Now().Add(-2*time.Hour).Format(time.RFC3339))
	client.HSet(t.Context(), "{audit}{lists}:gateways", "all/old", row)

	g := start(t, settings{"GATEWAY_STORE": server.URL()})
	testkit.Eventually(t, "it has left the list", func() bool { return !client.HExists(t.Context(), "{audit}{lists}:gateways", "all/old").Val() })
	if r := call(t, nil, "", "usage", "--admin", g.admin, "--since", "1d"); !strings.Contains(r.stderr, "Gateway old-1 has crashed") {
		t.Errorf("%+v", r)
	}
}

func TestBills_NameAKilledGateway(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	g := start(t, selling(t, publish(t, http.StatusOK, "a page"), ""))
	g.client(t, uuid.New()).do(get("/page"))
	g.wantBilled(t, "1 requests, 0 failed")
	g.kill()
	g.run()

	time.Sleep(70 * time.Second) // until it has missed two heartbeats
	if r := call(t, nil, "", "usage", "--admin", g.admin); !strings.Contains(r.stderr, "has crashed") {
		t.Errorf("%+v", r)
	}
}
