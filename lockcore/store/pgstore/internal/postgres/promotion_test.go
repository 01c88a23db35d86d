package postgres

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// A connection to the former primary can fail long after the failover, for example while it waits for notifications.
func TestPromotion_LateFailureKeepsConnectionsToNewPrimary(t *testing.T) {
	t.Parallel()
	former := pgtest.Start(t)
	promoted := former.StartStandby(t)
	db, err := Open(former.URLAt(promoted.Addr, former.Addr), 2, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	with := func(do func(*pgx.Conn)) {
		if err := db.With(t.Context(), func(conn *pgx.Conn) error { do(conn); return nil }); err != nil {
			t.Fatal(err)
		}
	}

	var before, after uint32
	with(func(toFormer *pgx.Conn) {
		promoted.Promote(t)
		with(func(conn *pgx.Conn) { before = conn.PgConn().PID() })
		_ = toFormer.Close(t.Context())
	})
	with(func(conn *pgx.Conn) { after = conn.PgConn().PID() })

	if after != before {
		t.Errorf("after a connection to the former primary failed: got session %d, want to keep session %d", after, before)
	}
}
