package pgstore

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

func TestRegistry_ReconnectsOnlyWhenAskedOrServerIsReadOnly(t *testing.T) {
	t.Parallel()
	old := pgtest.Start(t)
	current := pgtest.Start(t)
	name := relay.NewName(t, old.Addr)
	s := registryAt(t, old.URLAt(name.Addr))
	oldLast := changestest.Fill(t, s, 1)[0].Position
	currentLast := changestest.Fill(t, registryAt(t, current.URL()), 2)[1].Position

	wantChanges := func(when string, following, searching int) {
		t.Helper()
		got := [2]int{len(changestest.Read(t, s, changes.Query{Follows: true})), len(changestest.Read(t, s, changes.Query{}))}
		if want := [2]int{following, searching}; got != want {
			t.Fatalf("%s, following and searching find %v changes, want %v", when, got, want)
		}
	}
	wantChanges("at first", 1, 1)

	name.MoveTo(current.Addr)
	wantChanges("after the name has moved", 1, 1)
	s.Reconnect(changes.Prober)
	if got := len(changestest.Read(t, s, changes.Query{Probes: true})); got != 2 {
		t.Errorf("the prober finds %d changes, want the 2 of the new server", got)
	}
	wantChanges("after connecting the prober again", 1, 1)
	s.Reconnect(changes.Searchers)
	wantChanges("after connecting the searchers again", 1, 2)
	s.Reconnect(changes.Readers)
	wantChanges("after connecting the readers again", 2, 2)

	wantRegistryError(t, s.Append(t.Context(), currentLast, nil), changes.ErrOlder, "")
	s.Reconnect(changes.Writer)
	if err := s.Append(t.Context(), oldLast, nil); !errors.Is(err, changes.ErrBehind) || errors.Is(err, changes.ErrOlder) {
		t.Errorf("appending to a longer table: got %v, want a plain ErrBehind", err)
	}

	name.MoveTo(old.Addr)
	current.Exec(t, "ALTER SYSTEM SET default_transaction_read_only = on")
	current.Exec(t, "SELECT pg_reload_conf()")
	current.Until(t, "SELECT WHERE current_setting('transaction_read_only')::bool")
	testkit.Eventually(t, "the follower leaves a server that has become read-only", func() bool {
		return len(changestest.Read(t, s, changes.Query{Follows: true})) == 1
	})
}

func TestRegistry_AllConnectionsLeaveFormerPrimary(t *testing.T) {
	t.Parallel()
	former := pgtest.Start(t)
	promoted := former.StartStandby(t)
	name := relay.NewName(t, former.Addr)
	s := registryAt(t, former.URLAt(name.Addr))
	changestest.Fill(t, s, 1)
	changestest.Read(t, s, changes.Query{Follows: true})
	changestest.Read(t, s, changes.Query{})

	promoted.Until(t, "SELECT FROM pg_tables WHERE schemaname = 'gateway_registry'")
	promoted.Promote(t)
	name.MoveTo(promoted.Addr)
	changestest.Read(t, s, changes.Query{Probes: true})
	former.Until(t, noGatewaySessions)
}

func TestRegistry_WaitsHalfTheTimeoutForSilentHost(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer silent.Close() //nolint:errcheck // it has accepted nothing

	const timeout = 12 * time.Second // generous, because the healthy host has to respond in half this time
	s := openRegistry(t, Config{URL: server.URLAt(silent.Addr().String(), server.Addr), RegistryTimeout: timeout}, false)
	changestest.Fill(t, registryAt(t, server.URL()), 1) // creates the tables

	began := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	err = s.Read(ctx, changes.Query{}, func(changes.Change) error { return nil })
	if waited := time.Since(began); err != nil || waited < timeout/2 {
		t.Errorf("a read behind a silent host ended after %v with %v, want a success after half of the timeout of %v", waited, err, timeout)
	}
}

func TestRegistry_WaitsTheWholeTimeoutForItsOnlyHost(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer silent.Close() //nolint:errcheck // it has accepted nothing

	config := Config{URL: "postgres://gateway@" + silent.Addr().String() + "/locks", RegistryTimeout: registryTimeout}
	for _, readOnly := range []bool{false, true} {
		began := time.Now()
		err := openRegistry(t, config, readOnly).Read(t.Context(), changes.Query{}, nil)
		if waited := time.Since(began); err == nil || waited < registryTimeout {
			t.Errorf("with readOnly %t, a read ended after %v with %v; want an error after at least %v", readOnly, waited, err, registryTimeout)
		}
	}
}

func TestRegistry_CommittingReadNeedsTheStandby(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t, "synchronous_commit=off")
	s := registryAt(t, server.URL())
	changestest.Fill(t, s, 1)
	read := func(ctx context.Context, s changes.Storage) error {
		return s.Read(ctx, changes.Query{Numbers: []int64{1}, Follows: true, Commits: true}, func(changes.Change) error { return nil })
	}

	wantRegistryError(t, read(t.Context(), openRegistry(t, Config{URL: server.URL(), RequireStandby: true}, false)), errNoStandby, "")

	server.WaitForStandby(t, true)
	result := make(chan error, 1)
	go func() { result <- read(t.Context(), s) }()
	server.Until(t, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
	if err := <-result; err == nil {
		t.Error("a committing read succeeded although no standby confirmed it")
	}
}
