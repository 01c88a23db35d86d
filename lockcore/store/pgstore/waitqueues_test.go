package pgstore

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
)

// queue acquires a lock for one owner and adds a second owner to its wait queue.
func (g gateway) queue(project uuid.UUID, key string) {
	g.t.Helper()
	g.want(lockcore.Granted, project, acquire(key, me))
	poll := acquire(key, other)
	poll.Waiter = "0123456789abcdef"
	poll.Poll = lockcore.Poll{Gateway: 1, Left: 55 * time.Second}
	g.want(lockcore.LockHeld, project, poll)
}

func testQueueNeverBlocksRelease(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	g.setNow(locktest.T)
	g.queue(project, "damaged")
	db.Exec(t, "UPDATE gateway_locks.lines SET record = substring(record FROM 1 FOR 30)")
	g.queue(project, "full")
	db.Exec(t, `CREATE FUNCTION public.no_room() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;
		CREATE TRIGGER no_room BEFORE INSERT ON gateway_locks.leases EXECUTE FUNCTION public.no_room()`)
	g.want(lockcore.Released, project, release("damaged", me))
	g.want(lockcore.Released, project, release("full", me))
	wantRows(t, db, "leases", 0)
}

func testOldQueuesArePurged(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	g.setNow(locktest.T)
	g.queue(project, "old")
	g.setNow(locktest.T.Add(time.Second))
	g.queue(project, "newer")
	g.setNow(locktest.T.Add(2 * time.Minute))
	must(t, g.purge(t.Context()))
	wantRows(t, db, "lines", 1)
}
