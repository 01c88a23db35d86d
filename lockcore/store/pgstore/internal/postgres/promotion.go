package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

type promotion struct {
	timeline int64
	noticed  time.Time
}

// NotePromotion makes the pool stop using its connections to servers on a lower timeline. It keeps the others, because
// reconnecting during a failover can be slow, can fail, or can reach a former primary.
func (db *DB) NotePromotion(timeline int64) {
	db.lastPromotion.Store(&promotion{timeline, time.Now()})
}

// IsLeftBehind reports whether conn was opened to a server that has since been replaced. Connections opened after the
// last promotion never are, because the lower timeline may be a restored backup and the only server.
func (db *DB) IsLeftBehind(conn *pgx.Conn) bool {
	last, s := db.lastPromotion.Load(), sessionOf(conn.PgConn())
	return last != nil && s.opened.Before(last.noticed) && ShowsTimeline(conn) && s.timeline < last.timeline
}

// isUsable runs before each checkout. If it returns false, the pool closes conn and tries another.
func (db *DB) isUsable(ctx context.Context, conn *pgx.Conn) (bool, error) {
	if Pooled(conn) && db.IsLeftBehind(conn) { // the pooler may have switched to the new primary
		_ = readTimeline(ctx, conn) // after an error, conn still counts as left behind
	}
	return !db.IsLeftBehind(conn), nil
}
