package postgres

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestMigrate(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t, "default_transaction_isolation=serializable")
	db, err := Open(server.URL(), 4, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	migrate := func(name string, migrations ...string) error {
		files := fstest.MapFS{}
		for i, sql := range migrations {
			files[fmt.Sprintf("migrations/%03d_test.sql", i+1)] = &fstest.MapFile{Data: []byte(sql)}
		}
		return NewSchema(name, files).Migrate(t.Context(), db)
	}
	const first, second = "SELECT pg_sleep(0.1); CREATE TABLE own.a ()", "CREATE TABLE own.b ()"

	var gateways sync.WaitGroup
	for range 4 {
		gateways.Go(func() {
			if err := migrate("own", first); err != nil {
				t.Errorf("concurrent migration: got %v, want success", err)
			}
		})
	}
	gateways.Wait()
	if err := migrate("own", first, second, "nonsense"); !strings.Contains(fmt.Sprint(err), "migration 3 of own") {
		t.Errorf("invalid migration: got %v, want an error that names migration 3", err)
	}
	if err := errors.Join(migrate("own", first), migrate("own", first, second)); err != nil {
		t.Errorf("migrating after a failed migration: got %v, want success", err)
	}
	if err := migrate("own", first); !errors.Is(err, ErrNewerSchema) {
		t.Errorf("migrating as an older gateway: got %v, want ErrNewerSchema", err)
	}

	server.Exec(t, "ALTER DATABASE postgres OWNER TO postgres; CREATE SCHEMA given AUTHORIZATION gateway")
	if err := migrate("given", "CREATE TABLE given.a ()"); err != nil {
		t.Errorf("migrating a schema that the administrator created: got %v, want success", err)
	}
	if err := migrate("other", "SELECT"); !strings.Contains(fmt.Sprint(err), "missing a privilege") {
		t.Errorf("migrating without permission to create the schema: got %v, want a privilege error", err)
	}
}

func TestMigrate_Additions(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	server.Exec(t, "ALTER DATABASE postgres OWNER TO postgres; CREATE SCHEMA given AUTHORIZATION gateway")
	db, err := Open(server.URL(), 1, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	files := fstest.MapFS{"migrations/001_test.sql": {Data: []byte("CREATE TABLE given.a (n int)")}}
	released := NewSchema("given", files)
	add := func(name, sql string) error {
		files["migrations/"+name] = &fstest.MapFile{Data: []byte(sql)}
		return NewSchema("given", files).Migrate(t.Context(), db)
	}

	err = errors.Join(
		add("usage/001_days.sql", "CREATE TABLE given.days () -- ends with a comment"),
		add("lines/001_lines.sql", "CREATE TABLE given.lines ()"),
		add("usage/002_count.sql", "ALTER TABLE given.days ADD count int"),
	)
	if err != nil {
		t.Fatalf("applying additions: got %v, want each applied once regardless of name order", err)
	}
	server.Exec(t, "SELECT count FROM given.days, given.lines")
	server.Until(t, "SELECT FROM given.migrations HAVING max(version) = 1")
	if err := released.Migrate(t.Context(), db); err != nil {
		t.Errorf("migrating as a gateway without the additions: got %v, want success", err)
	}

	if _, err := server.Connect(t).Exec(t.Context(), "BEGIN; TABLE given.a"); err != nil {
		t.Fatal(err)
	}
	err = add("usage/003_more.sql", "ALTER TABLE given.a ADD more int")
	if Code(err) != LockTimeout || !strings.Contains(err.Error(), "addition usage 3 of given") {
		t.Errorf("altering a table that is in use: got %v, want a lock timeout that names the addition", err)
	}
}
