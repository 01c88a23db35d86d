package postgres

// This file closes the connections to a former primary that keeps running. Nothing else would close them, because only
// commits that wait for a standby time out there. Reads and history writes succeed.
//
// Connections to the new primary stay open, because reconnecting during a failover can be slow, can fail, or can reach
// the former primary.

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type promotion struct {
	timeline int64
	noticed  time.Time
}

// poolGroup is a set of pools for the same URL. When one of them notices a promotion, it applies to all.
type poolGroup struct {
	lastPromotion atomic.Pointer[promotion] // never nil

	mu    sync.Mutex
	pools []*DB
}

func newPoolGroup(first *DB) *poolGroup {
	g := &poolGroup{pools: []*DB{first}}
	g.lastPromotion.Store(&promotion{})
	return g
}

// ShareFailovers makes db and other leave a former primary together. Both must have the same URL, and db must not have
// been used yet.
func (db *DB) ShareFailovers(other *DB) {
	db.group = other.group

	db.group.mu.Lock()
	defer db.group.mu.Unlock()
	db.group.pools = append(db.group.pools, db)
}

// NotePromotion closes the connections to servers below the given timeline. Those in use are closed when their calls end.
func (db *DB) NotePromotion(timeline int64) {
	db.group.mu.Lock()
	defer db.group.mu.Unlock()

	db.group.lastPromotion.Store(&promotion{timeline, time.Now()})
	for _, member := range db.group.pools {
		for _, idle := range member.pool.AcquireAllIdle(context.Background()) {
			member.release(idle)
		}
	}
}

// noteNewConnection calls NotePromotion if conn is the first to reach a promoted server.
func (db *DB) noteNewConnection(conn *pgx.Conn) {
	if timeline := sessionOf(conn.PgConn()).timeline; timeline > db.group.lastPromotion.Load().timeline {
		db.NotePromotion(timeline)
	}
}

// IsLeftBehind reports whether conn was opened to a server that has since been replaced. A connection that was opened
// after the last promotion is never left behind, because its server may be a restored backup and the only one.
func (db *DB) IsLeftBehind(conn *pgx.Conn) bool {
	last := db.group.lastPromotion.Load()
	s := sessionOf(conn.PgConn())
	return ShowsTimeline(conn) && s.timeline < last.timeline && s.opened.Before(last.noticed)
}

// acquireCurrent takes a connection that isn't left behind.
func (db *DB) acquireCurrent(ctx context.Context) (*pgxpool.Conn, error) {
	for {
		pooled, err := db.acquire(ctx)
		if err != nil {
			return nil, err
		}

		conn := pooled.Conn()
		if Pooled(conn) && db.IsLeftBehind(conn) { // the pooler may have switched to the new primary
			_ = readTimeline(ctx, conn) // after an error, conn still counts as left behind
		}
		if !db.IsLeftBehind(conn) {
			return pooled, nil
		}
		discard(pooled)
	}
}

// release returns a connection to the pool, unless it's left behind. A connection to a pooler always goes back, because
// only a query can show which server it reaches now.
func (db *DB) release(pooled *pgxpool.Conn) {
	if conn := pooled.Conn(); db.IsLeftBehind(conn) && !Pooled(conn) {
		discard(pooled)
		return
	}
	pooled.Release()
}
