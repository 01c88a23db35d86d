package postgres

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

func TestCheckout(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	near := server.URL()
	distant := server.URLAt(relay.Distant(t, server.Addr, 100*time.Millisecond))
	slowLogin := near + "&post_auth_delay=1"

	for name, c := range map[string]struct {
		url  string
		test func(*testing.T, *DB)
	}{
		"remeasures the round trip before refusing a call":   {near, testMeasuresAgain},
		"a measurement continues after its caller times out": {distant, testMeasurementOutlastsCaller},
		"each batch updates the round-trip estimate":         {near, testBatchCorrectsRoundTrip},
		"a cold start extends the batch's deadline":          {slowLogin, testColdStart},
		"keeps a connection for the next call":               {slowLogin, testKeepsSecondConnection},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, err := Open(c.url, 1, time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			c.test(t, db)
		})
	}
}

// pretendSlowStart makes the pool's connection look as if it had been opened while the round trip took an hour.
func pretendSlowStart(t *testing.T, db *DB) {
	t.Helper()
	err := db.With(t.Context(), func(conn *pgx.Conn) error {
		s := sessionOf(conn.PgConn())
		s.roundTrip = time.Hour
		s.measured = time.Now().Add(-2 * maxMeasurementAge)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func testMeasuresAgain(t *testing.T, db *DB) {
	pretendSlowStart(t, db)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	if err := db.With(ctx, func(*pgx.Conn) error { return nil }); err != nil {
		t.Errorf("a call after the server had become fast again got %v, want it to run", err)
	}
}

func testMeasurementOutlastsCaller(t *testing.T, db *DB) {
	pretendSlowStart(t, db)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := db.With(ctx, func(*pgx.Conn) error { return nil }); err == nil {
		t.Error("a call with a timeout shorter than one round trip ran, want an error")
	}

	testkit.Eventually(t, "the connection is back in the pool", func() bool { return db.Stat().IdleConns() == 1 })
	if opened := db.Stat().NewConnsCount(); opened != 1 {
		t.Errorf("the pool has opened %d connections, want it to keep the first", opened)
	}
}

func testBatchCorrectsRoundTrip(t *testing.T, db *DB) {
	pretendSlowStart(t, db)
	if err := db.Transact(t.Context(), &pgx.Batch{}); err != nil || db.RoundTrip() > time.Minute {
		t.Errorf("after a fast transaction (error: %v), the round trip is %v, want at most its duration", err, db.RoundTrip())
	}
}

func testColdStart(t *testing.T, db *DB) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	given, _ := ctx.Deadline()
	extension := func() (by time.Duration) {
		err := db.WithColdStart(ctx, func(ctx context.Context, _ *pgx.Conn) error {
			got, _ := ctx.Deadline()
			by = got.Sub(given)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return by
	}

	if cold, warm := extension(), extension(); cold < time.Second || warm != 0 {
		t.Errorf("the deadline moved by %v on a new connection, and by %v on an open one; want at least the 1s login delay, and 0", cold, warm)
	}
}

func testKeepsSecondConnection(t *testing.T, db *DB) {
	// This call times out unless a connection is already open.
	const timeout = 4 * time.Second
	needsAllItsTime := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		return db.With(ctx, func(conn *pgx.Conn) error {
			if deadline, _ := ctx.Deadline(); time.Until(deadline) > timeout-time.Second {
				return nil
			}
			time.AfterFunc(10*time.Millisecond, cancel)
			_, err := conn.Exec(ctx, "SELECT pg_sleep(60)")
			return err
		})
	}

	testkit.Eventually(t, "a call gets all of its time", func() bool { return needsAllItsTime() == nil })
}
