package checkcmd

import (
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// rateLimitTerminal returns a terminal for checking a gateway that has an upstream and uses url as its rate limit store.
func rateLimitTerminal(t *testing.T, url, policy string) clitest.Terminal {
	api := httptest.NewServer(nil)
	t.Cleanup(api.Close)
	return clitest.CheckTerminal(t, app, map[string]string{
		"GATEWAY_RATE_LIMIT_STORE": url, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, policy), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_PROXY_AUTH": "required",
	})
}

func TestCheck_VerifiesThatTheRateLimitStoreCanCount(t *testing.T) {
	redis := redistest.Start(t, "--appendonly", "no", "--maxmemory-policy", "allkeys-lru",
		"--user", "counter", "on", ">right", "~*", "+@all", "--user", "reader", "on", ">right", "~*", "+@all", "-hset")
	as := func(user string) clitest.Terminal { return rateLimitTerminal(t, "redis://"+user+"@"+redis.Addr, "{}") }
	named := "GATEWAY_RATE_LIMIT_STORE: " + redis.URL() + ": "

	as("counter:right").Succeeds("check --strict", "rate limit store "+redis.URL()+" counts requests")
	as("counter:wrong").Fails("check", named, "WRONGPASS")
	as("reader:right").Fails("check", named, "@user_script") // the rest of Redis's error depends on its version
	rateLimitTerminal(t, redis.URL()+"?pool_size=1", "{}").Fails("check --strict", "GATEWAY_RATE_LIMIT_STORE: some options")
}

func TestCheck_WarnsIfTheRateLimitStoreEvictsEveryCounter(t *testing.T) {
	redis := redistest.Start(t, "--appendonly", "no", "--maxmemory", "1", "--maxmemory-policy", "volatile-lru")
	s := rateLimitTerminal(t, redis.URL(), "default: {requests_per_minute: 5}")

	s.Succeeds("check", "responds, but is losing counters")
	s.Fails("check --strict", "GATEWAY_RATE_LIMIT_STORE: the rate limit store is evicting every counter", "maxmemory-policy")
}

func TestCheck_WarnsIfLowRedisMemoryAffectsPerCallerLimits(t *testing.T) {
	redis := redistest.Start(t, "--appendonly", "no")
	withDay := rateLimitTerminal(t, redis.URL(), "default: {caller_requests_per_day: 5}")
	withDay.Succeeds("check --strict")

	// Use about 90% of Redis's memory limit.
	client := redis.Client(t)
	client.SetRange(t.Context(), "ballast", 20<<20, "x")
	used, _ := strconv.Atoi(client.InfoMap(t.Context(), "memory").Item("Memory", "used_memory"))
	if err := client.ConfigSet(t.Context(), "maxmemory", fmt.Sprint(used*10/9)).Err(); err != nil {
		t.Fatal(err)
	}

	withDay.Fails("check --strict", "GATEWAY_RATE_LIMIT_STORE: this Redis uses over 85%")
	rateLimitTerminal(t, redis.URL(), "default: {caller_requests_per_minute: 5, requests_per_hour: 500}").Succeeds("check --strict")
	rateLimitTerminal(t, redis.URL(), "default: {caller_requests_per_second: 5}").Fails("check --strict", "caller_requests_per_second doesn't apply")
}

func TestCheck_UsesTheTLSSettingsForTheRateLimitStore(t *testing.T) {
	pair := certtest.Valid(t)
	file := filepath.Join(t.TempDir(), "pair.pem")
	if err := os.WriteFile(file, []byte(pair.Cert+pair.Key), 0o600); err != nil {
		t.Fatal(err)
	}

	addr := redistest.FreeAddr(t)
	_, port, _ := net.SplitHostPort(addr)
	plain := redistest.Start(t, "--tls-port", port, "--tls-cert-file", file, "--tls-key-file", file, "--tls-ca-cert-file", file)

	s := rateLimitTerminal(t, "rediss://"+addr, "{}")
	s.Fails("check", "GATEWAY_RATE_LIMIT_STORE", "set GATEWAY_REDIS_TLS_CA")

	s = s.With("GATEWAY_REDIS_TLS_CA", file).With("GATEWAY_REDIS_TLS_CERT", file).With("GATEWAY_REDIS_TLS_KEY", file)
	s.Succeeds("check --strict")
	s.With("GATEWAY_STORE", plain.URL()).Succeeds("check")
	s.With("GATEWAY_REDIS_MIN_REPLICAS", "1").Fails("check --strict", "GATEWAY_REDIS_MIN_REPLICAS: has no effect")
	s.With("GATEWAY_RATE_LIMIT_STORE", plain.URL()).Fails("check --strict", "GATEWAY_REDIS_TLS_CA: has no effect")
	s.With("GATEWAY_UPSTREAM", "").Fails("check --strict", "GATEWAY_RATE_LIMIT_STORE: has no effect")
}

func TestCheck_NotesThatExactQuotasNeedRedis(t *testing.T) {
	const note = "to enforce small quotas exactly, set GATEWAY_RATE_LIMIT_STORE"
	const quota = "routes: {/: {auth: required, cost: 1}}\ndefault: {credits_per_month: 1000}"
	postgres, redis := pgtest.Start(t).URL(), redistest.Start(t).URL()

	for name, c := range map[string]struct {
		store, rateLimitStore, policy string
		want                          bool
	}{
		"PostgreSQL":         {postgres, "", quota, true},
		"no credit quota":    {postgres, "", "default: {requests_per_day: 5}", false},
		"a rate limit store": {postgres, redis, quota, false},
		"Redis":              {redis, "", quota, false},
		"a local file":       {"bolt://" + filepath.Join(t.TempDir(), "locks.db"), "", quota, false},
	} {
		got := rateLimitTerminal(t, c.rateLimitStore, c.policy).With("GATEWAY_STORE", c.store).Run("check")
		if got.Err != nil || strings.Contains(got.Stdout, note) != c.want || strings.Contains(got.Stderr, note) {
			t.Errorf("with %s, gateway check printed:\n%s\nwant no warning about exact quotas, and a note: %t", name, got, c.want)
		}
	}
}

func TestCheck_NamesTheLimitsThatPostgreSQLDoesNotShare(t *testing.T) {
	const (
		limits = "routes: {/: {auth: required, cost: 1}}\ndefault: {concurrent_requests: 5, routes: {/: {concurrent_requests: 2, credits_per_day: 9}}}"
		note   = "each gateway counts these limits separately: concurrent_requests, credits_per_day; to share the counters, set GATEWAY_RATE_LIMIT_STORE"
	)
	postgres := pgtest.Start(t).URL()

	for rateLimitStore, want := range map[string]bool{"": true, redistest.Start(t).URL(): false} {
		got := rateLimitTerminal(t, rateLimitStore, limits).With("GATEWAY_STORE", postgres).Run("check")
		if got.Err != nil || strings.Contains(got.Stdout, note) != want {
			t.Errorf("with the rate limit store %q, gateway check printed:\n%s\nwant the note %q: %t", rateLimitStore, got, note, want)
		}
	}
}
