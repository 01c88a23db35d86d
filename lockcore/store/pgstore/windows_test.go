package pgstore

import (
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

func windowCharge(project, caller uuid.UUID) ratelimit.Charge {
	return ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Caller: caller, Limits: ratelimit.NewLimits(
		ratelimit.Limit{Scope: ratelimit.Shared, Period: time.Hour, Max: 9},
		ratelimit.Limit{Scope: ratelimit.PerCaller, Period: time.Second, Max: 9},
	)}
}

// wantWindows counts a request, then checks the project's hourly count and the caller's per-second count.
func (g gateway) wantWindows(project, caller uuid.UUID, hour, second int64) {
	g.t.Helper()
	d, err := g.Decide(g.t.Context(), windowCharge(project, caller), lockcore.Command{})
	if got := d.Quota.Counts; err != nil || got != ratelimit.NewCounts(hour, second) {
		g.t.Fatalf("counting a request: got project count %d and caller count %d, want %d and %d; error %v", got.At(0), got.At(1), hour, second, err)
	}
}

func testWindowsArePurged(t *testing.T, db pgtest.Database) {
	g := start(t, db.URL())
	project := uuid.New()
	midnight := ratelimit.DayStart(locktest.T)
	g.setNow(midnight)
	g.wantWindows(project, me, 1, 1)

	g.setNow(midnight.Add(time.Hour - time.Microsecond))
	must(t, g.purge(t.Context()))
	wantRows(t, db, "windows", 1)
	g.wantWindows(project, me, 2, 1)

	g.setNow(midnight.Add(time.Hour + time.Minute))
	must(t, g.purge(t.Context()))
	wantRows(t, db, "windows", 0)
}

func testWindowsOnAFullDisk(t *testing.T, db pgtest.Database) {
	g := start(t, db.URL())
	project := uuid.New()
	g.setNow(locktest.T)
	g.wantWindows(project, me, 1, 1)

	t.Log("no space for a new row")
	db.Exec(t, `CREATE FUNCTION public.no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
		CREATE TRIGGER no_row AFTER INSERT ON gateway_locks.windows FOR EACH ROW EXECUTE FUNCTION public.no_room()`)
	g.wantWindows(project, other, 2, 0)
	g.wantWindows(project, me, 3, 2)

	t.Log("no space for any write to the table")
	db.Exec(t, `CREATE TRIGGER no_write BEFORE INSERT ON gateway_locks.windows EXECUTE FUNCTION public.no_room()`)
	visitor := &batcher.Call{Charge: windowCharge(project, me)}
	worker := &batcher.Call{Charge: ratelimit.Charge{Project: project}, Command: acquire("key", me)}
	g.run([]*batcher.Call{visitor, worker}, func(func(*batcher.Call) bool) []*batcher.Call { return nil })
	must(t, errors.Join(visitor.Err, worker.Err))
	if got := worker.Decision.Lease.Verdict; got != lockcore.Granted {
		t.Fatalf("in the visitor's transaction, the worker got %v, want the lock", got)
	}
}
