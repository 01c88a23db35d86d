package pgstore

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

func openRegistry(t testing.TB, config Config, readOnly bool) changes.Storage {
	t.Helper()
	config.RegistryTimeout = cmp.Or(config.RegistryTimeout, time.Minute) // a busy machine may need more than the default
	opened, err := OpenRegistry(config, readOnly)
	must(t, err)
	t.Cleanup(func() { must(t, opened.Close()) })
	return opened.(changes.Storage) //nolint:errcheck // the type is known
}

func registryAt(t testing.TB, url string) changes.Storage {
	t.Helper()
	return openRegistry(t, Config{URL: url}, false)
}

func appendLater(ctx context.Context, s changes.Storage, last changes.Position, n int) <-chan error {
	result := make(chan error, 1)
	go func() { result <- s.Append(ctx, last, changestest.After(last, n)) }()
	return result
}

func readAll(t *testing.T, s changes.Storage) error {
	return s.Read(t.Context(), changes.Query{}, func(changes.Change) error { return nil })
}

func wantRegistryError(t *testing.T, err, want error, text string) {
	t.Helper()
	if !errors.Is(err, want) || !strings.Contains(err.Error(), text) || strings.Contains(err.Error(), pgtest.Password) {
		t.Errorf("got the error %v, want %q and %q", err, want, text)
	}
}

func wantUnknownOutcome(t *testing.T, err error, text string) {
	t.Helper()
	isCertain := err == nil || errors.Is(err, changes.ErrNotApplied) || errors.Is(err, changes.ErrBehind)
	if isCertain || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an unknown outcome with %q", err, text)
	}
}

func TestRegistry_Conformance(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t, "default_transaction_isolation=serializable", "timezone=Asia/Tokyo")

	for name, url := range map[string]string{"direct": server.URL(), "PgBouncer": server.StartPgBouncer(t)} {
		t.Run(name, func(t *testing.T) {
			changestest.Run(t, func(t *testing.T) (changes.Storage, changes.Storage) {
				server.Exec(t, "DROP SCHEMA IF EXISTS gateway_registry CASCADE")
				return registryAt(t, url), registryAt(t, url)
			})
		})
	}
}

func TestRegistry_CreatesSchemaOnlyOnFirstConnection(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	const noSchema = "SELECT WHERE to_regnamespace('gateway_registry') IS NULL"

	server.Kill()
	s := registryAt(t, server.URL())
	reader := openRegistry(t, Config{URL: server.URL()}, true)
	wantRegistryError(t, s.Append(t.Context(), changes.Position{}, nil), changes.ErrNotApplied, "no connection")
	if readAll(t, reader) == nil {
		t.Error("reading while the server is down succeeded, want an error rather than an empty registry")
	}

	server.Restart(t)
	changestest.Want(t, reader, nil)
	wantRegistryError(t, reader.Append(t.Context(), changes.Position{}, nil), changes.ErrNotApplied, "opened read-only")
	server.Until(t, noSchema)

	list := changestest.Fill(t, s, 2)
	changestest.Want(t, reader, list)

	server.Exec(t, "DROP TABLE gateway_registry.changes")
	if readAll(t, reader) == nil {
		t.Error("reading with a table missing succeeded, want an error rather than an empty registry")
	}

	server.Exec(t, "DROP SCHEMA gateway_registry CASCADE")
	for range 2 {
		wantRegistryError(t, s.Append(t.Context(), changes.Position{}, nil), changes.ErrNotApplied, "docs/postgres.md#a-table-is-missing")
		if err := readAll(t, s); postgres.Code(err) != postgres.NoTable {
			t.Errorf("reading a dropped table: got %v, want the server's error", err)
		}
	}
	server.Until(t, noSchema)
}

// A restore creates the tables, then fills them, and then creates their keys.
func TestRegistry_DuringRestore(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	first := registryAt(t, server.URL())
	second := registryAt(t, server.URL())
	changestest.Want(t, first, nil)
	changestest.Want(t, second, nil)

	server.Exec(t, `ALTER TABLE gateway_registry.changes DROP CONSTRAINT changes_pkey;
		ALTER TABLE gateway_registry.migrations DROP CONSTRAINT migrations_pkey; DELETE FROM gateway_registry.migrations`)
	wantRegistryError(t, <-appendLater(t.Context(), first, changes.Position{}, 1), changes.ErrNotApplied, "being restored")
	wantRegistryError(t, readAll(t, first), errRestoring, "repeat the changes made since the backup")
	if readAll(t, registryAt(t, server.URL())) == nil {
		t.Error("a gateway that starts during a restore sees an empty registry")
	}

	server.Exec(t, "INSERT INTO gateway_registry.migrations VALUES (1)")
	changestest.OneOfManyAppendsWins(t, first, second)
}

func TestRegistry_RefusesNewerSchema(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	running := registryAt(t, server.URL())
	last := changestest.Fill(t, running, 1)[0].Position

	server.Exec(t, "INSERT INTO gateway_registry.migrations VALUES (2)")
	for _, s := range []changes.Storage{running, registryAt(t, server.URL()), openRegistry(t, Config{URL: server.URL()}, true)} {
		wantRegistryError(t, readAll(t, s), postgres.ErrNewerSchema, "gateway_registry")
	}
	wantRegistryError(t, running.Append(t.Context(), last, nil), changes.ErrNotApplied, "upgrade this gateway")
}

func TestRegistry_FailedAppendAddsNothing(t *testing.T) {
	t.Parallel()
	s := registryAt(t, pgtest.Start(t).URL())

	list := changestest.After(changes.Position{}, changesPerInsert+1)
	list[changesPerInsert].State = []byte("{")
	wantRegistryError(t, s.Append(t.Context(), changes.Position{}, list), changes.ErrNotApplied, "json")
	changestest.Want(t, s, nil)
}

func TestRegistry_NothingIsConfirmedWithoutStandby(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t, "synchronous_commit=off", "client_min_messages=error")
	s := openRegistry(t, Config{URL: server.URL(), RequireStandby: true}, false)
	const waitingCommit = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'"

	wantRegistryError(t, <-appendLater(t.Context(), s, changes.Position{}, 1), changes.ErrNotApplied, "no synchronous standby")
	server.WaitForStandby(t, true)

	// Reads still work while a commit waits for the standby. Canceling the wait leaves an unreplicated change.
	result := appendLater(t.Context(), s, changes.Position{}, 1)
	server.Until(t, "SELECT"+waitingCommit)
	changestest.Want(t, s, nil)
	server.Until(t, "SELECT pg_cancel_backend(pid)"+waitingCommit)
	wantUnknownOutcome(t, <-result, "canceling wait for synchronous replication")
	last := changestest.Read(t, s, changes.Query{})[0].Position

	// A retry with nothing to add still waits for the standby. If its caller gives up, no session is left waiting.
	ctx, cancel := context.WithCancel(t.Context())
	result = appendLater(ctx, s, last, 0)
	server.Until(t, "SELECT"+waitingCommit)
	cancel()
	wantUnknownOutcome(t, <-result, "pg_stat_replication")
	server.Until(t, "SELECT WHERE NOT EXISTS (SELECT"+waitingCommit+")")

	result = appendLater(t.Context(), s, last, 1)
	server.Until(t, "SELECT"+waitingCommit)
	server.WaitForStandby(t, false)
	wantUnknownOutcome(t, <-result, "no synchronous standby")
}
