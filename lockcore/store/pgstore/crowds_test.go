package pgstore

import (
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// pollAmong returns the poll of a request that waits together with the given number of others.
func pollAmong(key string, others int) lockcore.Command {
	poll := acquire(key, other)
	poll.Waiter = "0123456789abcdef"
	poll.Poll = lockcore.Poll{Gateway: 1, Left: 55 * time.Second, Others: others}
	return poll
}

func testCrowdDoesntDelayOtherProjects(t *testing.T, db pgtest.Database) {
	g, crowded, bystander := start(t, db.URL()), uuid.New(), uuid.New()
	g.want(lockcore.Granted, crowded, acquire("key", me))

	// Writing a wait queue stalls for as long as the stall table has a row.
	db.Exec(t, `CREATE TABLE public.stall AS SELECT 1;
		CREATE FUNCTION public.stall() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS
			'BEGIN WHILE EXISTS (SELECT FROM public.stall) LOOP PERFORM pg_sleep(0.01); END LOOP; RETURN NULL; END';
		CREATE TRIGGER stall BEFORE INSERT ON gateway_locks.lines EXECUTE FUNCTION public.stall()`)
	polled := g.later(crowded, pollAmong("key", minCrowd))
	db.Until(t, "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'")

	g.want(lockcore.Granted, bystander, acquire("key", me))
	db.Exec(t, "DELETE FROM public.stall")
	must(t, <-polled)
}

func testCrowdLaneIsOnlyForNearbyCrowds(t *testing.T, db pgtest.Database) {
	near, distant := start(t, db.URL()), startDistant(t, db)
	for name, c := range map[string]struct {
		gateway gateway
		others  int
		after   time.Duration
		want    bool
	}{
		"a crowd":            {near, minCrowd, crowdMemory - 1, true},
		"too few waiters":    {near, minCrowd - 1, 0, false},
		"the crowd has left": {near, minCrowd, crowdMemory, false},
		"a distant server":   {distant, minCrowd, 0, false},
	} {
		project, now := uuid.New(), time.Now()
		c.gateway.noteCrowd(project, lockcore.Poll{Others: c.others}, now)
		if got := c.gateway.firstLane(project, now.Add(c.after)) == c.gateway.crowds; got != c.want {
			t.Errorf("%s: the project uses the crowd lane: %t, want %t", name, got, c.want)
		}
	}
}

func TestScope_ReadsEachWaitQueueOnce(t *testing.T) {
	var s scope
	for _, project := range []uuid.UUID{{1}, {2}} {
		for _, key := range []string{"a", "b", "a"} {
			s.add(ratelimit.Charge{Project: project}, pollAmong(key, 0))
		}
	}

	if got, want := s.lines[1].FlatArray, []any{"a", "b", "a", "b"}; !slices.Equal(got, want) {
		t.Errorf("two projects polled for a, b and a: the scope reads the queues %q, want %q", got, want)
	}
}
