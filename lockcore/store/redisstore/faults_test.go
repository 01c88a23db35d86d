package redisstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// faultFixture holds a Redis server and the means to inject faults into it.
type faultFixture struct {
	*testing.T
	server *redistest.Server
	proxy  *redistest.Proxy // between store and server, if the test needs one
	client *redis.Client
}

func (s *faultFixture) config(name, value string) {
	s.Helper()
	must(s, s.client.ConfigSet(s.Context(), name, value).Err())
}

// dropClients closes every client connection except the fixture's own.
func (s *faultFixture) dropClients() {
	s.Helper()
	must(s, s.client.Do(s.Context(), "client", "kill", "type", "normal", "skipme", "yes").Err())
}

func (s *faultFixture) kill()     { s.server.Kill() }
func (s *faultFixture) restart()  { s.server.Restart(s.T) }
func (s *faultFixture) freeze()   { s.server.Signal(s.T, syscall.SIGSTOP) }
func (s *faultFixture) unfreeze() { s.server.Signal(s.T, syscall.SIGCONT) }

var faults = []struct {
	name       string
	password   string // password in the store's URL
	proxied    bool
	cold       bool                // the store isn't connected yet
	noRecovery bool                // disables recovery, whose connections could hit the fault instead
	slow       bool                // the call fails only when it times out
	begin, end func(*faultFixture) // end is nil if the fault affects only one call
	want       error               // nil accepts either ErrNotApplied or ErrUnknown
	reason     string              // text that the error must contain
	applied    [2]int64            // minimum and maximum number of times the call is applied
}{
	{
		name:  "killed",
		begin: (*faultFixture).kill, end: (*faultFixture).restart,
		want: store.ErrNotApplied, reason: "connection refused",
	},
	{
		name: "not started yet", cold: true,
		begin: (*faultFixture).kill, end: (*faultFixture).restart,
		want: store.ErrNotApplied, reason: "connection refused",
	},
	{
		name: "frozen", slow: true,
		begin: (*faultFixture).freeze, end: (*faultFixture).unfreeze,
		want: store.ErrUnknown, applied: [2]int64{0, 1}, // Redis may still read the request when it resumes
	},
	{
		name: "frozen before the first connection", cold: true, slow: true,
		begin: (*faultFixture).freeze, end: (*faultFixture).unfreeze,
		want: store.ErrNotApplied,
	},
	{
		name: "clients paused", slow: true,
		begin: func(s *faultFixture) { must(s, s.client.Do(s.Context(), "client", "pause", "60000", "write").Err()) },
		end:   func(s *faultFixture) { must(s, s.client.ClientUnpause(s.Context()).Err()) },
		want:  store.ErrUnknown, applied: [2]int64{0, 1},
	},
	{
		name: "unreachable", proxied: true,
		begin: func(s *faultFixture) { s.proxy.Stop() },
		end:   func(s *faultFixture) { s.proxy.Resume(s.T) },
		// Either error is fine: the store may notice the closed connection before or after it sends.
	},
	{
		name: "connection lost while sending", proxied: true,
		begin: func(s *faultFixture) { s.proxy.CutRequest("acquire") },
		want:  store.ErrUnknown,
	},
	{
		name: "reply lost", proxied: true,
		begin: func(s *faultFixture) { s.proxy.CutReply("granted") },
		want:  store.ErrUnknown, applied: [2]int64{1, 1},
	},
	{
		name: "connection lost during the handshake", proxied: true, cold: true, noRecovery: true,
		begin: func(s *faultFixture) { s.proxy.CutReply("") },
		want:  store.ErrNotApplied,
	},
	{
		name:  "read-only replica",
		begin: func(s *faultFixture) { must(s, s.client.Do(s.Context(), "replicaof", "127.0.0.1", "1").Err()) },
		end:   func(s *faultFixture) { must(s, s.client.Do(s.Context(), "replicaof", "no", "one").Err()) },
		want:  store.ErrNotApplied, reason: "READONLY",
	},
	{
		name:  "out of memory",
		begin: func(s *faultFixture) { s.config("maxmemory", "1") },
		end:   func(s *faultFixture) { s.config("maxmemory", "0") },
		want:  store.ErrNotApplied, reason: "OOM",
	},
	{
		name:  "too few replicas",
		begin: func(s *faultFixture) { s.config("min-replicas-to-write", "1") },
		end:   func(s *faultFixture) { s.config("min-replicas-to-write", "0") },
		want:  store.ErrNotApplied, reason: "NOREPLICAS",
	},
	{
		name: "loading",
		begin: func(s *faultFixture) {
			must(s, s.client.Do(s.Context(), "debug", "populate", "20000").Err())
			must(s, s.client.Save(s.Context()).Err())
			s.server.Launch(s.T, "--appendonly", "no", "--key-load-delay", "200", "--loading-process-events-interval-bytes", "1024")
		},
		end: func(s *faultFixture) {
			s.config("key-load-delay", "0")
			testkit.Eventually(s, "the data is loaded", func() bool { return s.client.Ping(s.Context()).Err() == nil })
		},
		want: store.ErrNotApplied, reason: "LOADING",
	},
	{
		name: "wrong password", password: "ours",
		begin: func(s *faultFixture) { s.config("requirepass", "theirs"); s.dropClients() },
		end:   func(s *faultFixture) { s.config("requirepass", "ours") },
		want:  store.ErrNotApplied, reason: "WRONGPASS",
	},
	{
		name:  "missing password",
		begin: func(s *faultFixture) { s.config("requirepass", "theirs"); s.dropClients() },
		end:   func(s *faultFixture) { s.config("requirepass", "") },
		want:  store.ErrNotApplied, reason: "NOAUTH",
	},
	{
		name: "scripts not permitted",
		begin: func(s *faultFixture) {
			must(s, s.client.Do(s.Context(), "acl", "setuser", "default", "-@scripting").Err())
		},
		end: func(s *faultFixture) {
			must(s, s.client.Do(s.Context(), "acl", "setuser", "default", "+@scripting").Err())
		},
		want: store.ErrNotApplied, reason: "NOPERM",
	},
	{
		name:  "too many connections",
		begin: func(s *faultFixture) { s.config("maxclients", "1"); s.dropClients() },
		end:   func(s *faultFixture) { s.config("maxclients", "100") },
	},
}

func TestFaults(t *testing.T) {
	t.Parallel()
	for _, fault := range faults {
		t.Run(fault.name, func(t *testing.T) {
			t.Parallel()
			server := redistest.Start(t, "--enable-debug-command", "yes")
			s := &faultFixture{T: t, server: server, client: server.Client(t)}
			addr := server.Addr
			if fault.proxied {
				s.proxy = redistest.StartProxy(t, server.Addr)
				addr = s.proxy.Addr
			}
			must(t, s.client.Ping(t.Context()).Err()) // connects before passwords change
			wait := timeout
			if fault.slow {
				wait = shortTimeout
			}
			config := Config{URL: "redis://:" + fault.password + "@" + addr}
			if fault.noRecovery {
				config.Recovery = NoRecovery
			}
			c := newCaller(t, openAt(t, config, wait, io.Discard))
			c.s.setNow(locktest.T)
			if !fault.cold {
				c.mustDecide(lockcore.Acquire, "another")
			}

			fault.begin(s)
			d, err := c.call(lockcore.Acquire, "key")
			if err == nil || fault.want != nil && !errors.Is(err, fault.want) || !strings.Contains(fmt.Sprint(err), fault.reason) {
				t.Errorf("acquire during the fault: got %+v and error %q, want %q containing %q", d, err, fault.want, fault.reason)
			}
			if fault.end != nil {
				if ping(c.s) == nil {
					t.Error("Ping succeeded during the fault")
				}
				fault.end(s)
			}

			newCaller(t, c.s).recovers() // a new caller, so that a timeout here isn't mistaken for the failed call
			held := c.mustDecide(lockcore.Read, "key").Lease.Held()
			applied := c.applied(s.client)
			if applied < fault.applied[0] || applied > fault.applied[1] {
				t.Errorf("the failed acquire was applied %d times, want %d to %d", applied, fault.applied[0], fault.applied[1])
			}
			if held != (applied > 0) {
				t.Errorf("the failed acquire was applied %d times, but Held() is %v", applied, held)
			}
			must(t, ping(c.s))
		})
	}
}

func ping(s *redisStore) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*s.timeout)
	defer cancel()
	return s.Ping(ctx)
}

func TestDecide_SurvivesLostConnectionsAndScripts(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := &faultFixture{T: t, server: server, client: server.Client(t)}
	c := newCaller(t, openWithStoppedClock(t, server.URL(), Single, timeout))
	for name, lose := range map[string]func(){
		"connections": s.dropClients,
		"scripts":     func() { must(t, s.client.ScriptFlush(t.Context()).Err()) },
		"both":        func() { s.kill(); s.restart() },
	} {
		c.mustDecide(lockcore.Acquire, name)
		lose()
		var all sync.WaitGroup
		for range 100 {
			all.Go(func() {
				if _, err := c.call(lockcore.Renew, name); err != nil {
					t.Errorf("renewal after losing %s: got error %v, want none", name, err)
				}
			})
		}
		all.Wait()
	}
	c.applied(s.client) // checks that no request was counted twice
}

func TestFencingTokens_RiseAfterDataLoss(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	c := newCaller(t, openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard))
	first := c.mustDecide(lockcore.Acquire, "key").Lease
	server.RestartEmpty(t)
	second := c.mustDecide(lockcore.Acquire, "key").Lease
	if second.Verdict != lockcore.Granted || second.FencingToken <= first.FencingToken {
		t.Errorf("acquire after data loss: got %+v, want a lease with a fencing token above %d", second, first.FencingToken)
	}
}

func TestPing_RejectsEviction(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := &faultFixture{T: t, server: server, client: server.Client(t)}
	store := openWith(t, server.URL(), Single, timeout)
	for _, policy := range []string{"allkeys-lru", "volatile-ttl"} {
		s.config("maxmemory-policy", policy)
		if err := store.Ping(t.Context()); !errors.Is(err, errMayEvict) || !strings.Contains(err.Error(), policy) {
			t.Errorf("Ping with policy %s: got error %v, want errMayEvict naming the policy", policy, err)
		}
	}
	s.config("maxmemory-policy", "noeviction")
	must(t, store.Ping(t.Context()))
}

func TestClose_DoesNotWaitForFrozenServer(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	c := newCaller(t, openWith(t, server.URL(), Single, time.Hour))
	c.mustDecide(lockcore.NoOp, "")
	server.Signal(t, syscall.SIGSTOP)
	called, closed := make(chan error, 1), make(chan error, 1)
	go func() {
		_, err := c.call(lockcore.NoOp, "")
		called <- err
	}()
	testkit.Eventually(t, "the call uses the connection", func() bool { return c.s.client.PoolStats().IdleConns == 0 })
	go func() { closed <- c.s.Close() }()
	testkit.Eventually(t, "the store is closed", func() bool { return len(closed) == 1 && len(called) == 1 })
	if err := <-called; err == nil {
		t.Error("a call to a frozen server succeeded, want an error after Close")
	}
	must(t, <-closed)
}
