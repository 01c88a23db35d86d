package redisstore

import (
	"errors"
	"io"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

func wantRemoteAcquire(t *testing.T, s *redisStore, when string, want error) {
	t.Helper()
	call := newWorker(uuid.New()).call(lockcore.Acquire)
	call.Command.Remote = true
	if _, err := s.Decide(t.Context(), call.Charge, call.Command); !errors.Is(err, want) {
		t.Fatalf("acquire from another machine %s: got error %v, want %v", when, err, want)
	}
}

func TestPersistence_RefusesOnlyRemoteAcquiresUntilTheRemedy(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	s := openAt(t, Config{URL: server.URL()}, timeout, io.Discard)
	must(t, ping(s))
	wantWarning(t, s, volatileWarning)

	wantRemoteAcquire(t, s, "without persistence", errVolatile)
	wantText(t, s.Problems(), "acquires from other machines are getting 503")
	newWorker(uuid.New()).acquires(t, s).gets(t, s, lockcore.Renew, lockcore.Extended).gets(t, s, lockcore.Release, lockcore.Released)
	must(t, ping(s))

	accepting := openAt(t, Config{URL: server.URL(), NoPersistence: true}, timeout, io.Discard)
	must(t, ping(accepting))
	wantRemoteAcquire(t, accepting, "with NoPersistence", nil)
	wantWarning(t, accepting, "")

	do(t, server, "config set appendonly yes")
	wantRemoteAcquire(t, s, "right after the remedy", nil)
	wantWarning(t, s, "")
	if problems := s.Problems(); problems != nil {
		t.Errorf("after the remedy: got the problems %v, want none", problems)
	}
}

func TestPersistence_ServesAndWarnsAfterAFailover(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t, "--appendonly", "no")
	promoted := startReplica(t, primary)
	do(t, promoted, "config set appendonly no")
	do(t, promoted, "replicaof no one")

	s := openAt(t, Config{URL: promoted.URL()}, timeout, io.Discard)
	must(t, ping(s))
	wantRemoteAcquire(t, s, "on a promoted replica", nil)
	wantWarning(t, s, onlyCopyWarning)

	do(t, promoted, "config set repl-backlog-ttl 1")
	testkit.Eventually(t, "Redis frees its backlog", func() bool { return ping(s) == nil && s.first.persistence.isVolatile.Load() })
	wantRemoteAcquire(t, s, "without a backlog", errVolatile)
}

func TestPersistence_IsVolatileOnlyIfKnownToLackBoth(t *testing.T) {
	t.Parallel()
	noFile := map[string]string{"aof_enabled": "0"}
	for name, test := range map[string]struct {
		found redisinfo.Reply
		want  bool
	}{
		"everything is hidden":   {found: redisinfo.Reply{}},
		"replication is hidden":  {found: redisinfo.Reply{"Persistence": noFile}},
		"persistence is hidden":  {found: redisinfo.Reply{"Replication": {"repl_backlog_active": "0"}}},
		"managed, replicated":    {found: redisinfo.Reply{"Persistence": noFile, "Replication": {"connected_slaves": "1", "repl_backlog_active": "0"}}},
		"neither":                {redisinfo.Reply{"Persistence": noFile, "Replication": {"connected_slaves": "0", "repl_backlog_active": "0"}}, true},
		"neither, with no count": {redisinfo.Reply{"Persistence": noFile, "Replication": {"repl_backlog_active": "0"}}, true},
	} {
		if got := isVolatile(test.found); got != test.want {
			t.Errorf("%s: isVolatile(%v) = %t, want %t", name, test.found, got, test.want)
		}
	}
}
