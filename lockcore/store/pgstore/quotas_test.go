package pgstore

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func quota(name string, amount, floor, allowed int64) ratelimit.Total {
	return ratelimit.Total{Name: name, Start: locktest.T, Amount: amount, Floor: floor, Max: allowed}
}

func (g gateway) wantQuotas(step string, admitted bool, before []int64, quotas ...ratelimit.Total) {
	g.t.Helper()
	got, err := g.CountQuotas(me, quotas)
	if err != nil || got.Admitted != admitted || got.Taken != ratelimit.NewCounts(before...) {
		g.t.Fatalf("%s: got admitted = %t, counts %d and %d, and error %v; want %t and %d", step, got.Admitted, got.Taken.At(0), got.Taken.At(1), err, admitted, before)
	}
}

func TestQuotas_CountAllOrNoneFromTheFloor(t *testing.T) {
	t.Parallel()
	g := start(t, pgtest.Start(t).URL())
	g.wantQuotas("first request", true, []int64{0, 7}, quota("day", 1, 0, 2), quota("month", 1, 7, 99))
	g.wantQuotas("last request of the day", true, []int64{1, 8}, quota("day", 1, 0, 2), quota("month", 1, 7, 99))
	g.wantQuotas("one too many", false, []int64{2, 9}, quota("day", 1, 0, 2), quota("month", 1, 7, 99))
	g.wantQuotas("refund under a lowered quota", true, []int64{2, 9}, quota("day", -1, 0, 1), quota("month", -1, 7, 1))
	g.wantQuotas("a higher floor", true, []int64{1, 50}, quota("day", 1, 0, 2), quota("month", 1, 50, 99))

	must(t, g.purge(t.Context()))
	g.wantQuotas("after an early purge", false, []int64{2}, quota("day", 1, 1, 2))
	g.setNow(time.Now().Add(quotaPurgeAge + time.Second))
	must(t, g.purge(t.Context()))
	g.wantQuotas("after the total expired", true, []int64{1}, quota("day", 1, 1, 2))
}

// Each write leaves a row version, which later requests must step over for as long as a snapshot is open.
func TestQuotas_BatchWritesARowOncePerKindOfRequest(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	g := start(t, server.URL())
	usual := []ratelimit.Total{quota("day", 1, 0, 3), quota("month", 1, 10, 99)}
	lowered := []ratelimit.Total{quota("day", 1, 0, 1), quota("month", 1, 10, 99)}
	refund := []ratelimit.Total{quota("day", -1, 0, 3), quota("month", -1, 10, 99)}
	requests := []struct {
		project    uuid.UUID
		quotas     []ratelimit.Total
		admitted   bool
		day, month int64
	}{
		{me, usual, true, 0, 10},
		{other, usual, true, 0, 10},
		{me, usual, true, 1, 11},
		{me, lowered, false, 3, 13},
		{me, usual, true, 2, 12},
		{me, usual, false, 3, 13},
		{me, usual, false, 3, 13},
		{me, refund, true, 3, 13},
		{me, refund, true, 2, 12},
	}

	var calls []*batcher.Call
	for _, r := range requests {
		calls = append(calls, &batcher.Call{Charge: ratelimit.Charge{Project: r.project, Totals: &ratelimit.Totals{Quotas: r.quotas}}})
	}
	g.runQuotas(calls)
	for i, want := range requests {
		got := calls[i].Decision.Quota
		if calls[i].Err != nil || got.Admitted != want.admitted || got.Taken != ratelimit.NewCounts(want.day, want.month) {
			t.Errorf("request %d: got admitted = %t, counts %d and %d, and error %v; want %+v", i, got.Admitted, got.Taken.At(0), got.Taken.At(1), calls[i].Err, want)
		}
	}

	// Four rows were inserted, and three kinds of request changed two each. All versions fit on the first page.
	var versions int
	must(t, server.Connect(t).QueryRow(t.Context(), "SELECT max((ctid::text::point)[1])::int FROM gateway_locks.quotas").Scan(&versions))
	if versions != 10 {
		t.Errorf("the batch wrote %d row versions, want 10", versions)
	}
	g.wantQuotas("after the batch", true, []int64{1, 11}, usual...)
}

func TestQuotas_AreExactUnderConcurrentGateways(t *testing.T) {
	t.Parallel()
	url := pgtest.Start(t).URL()
	gateways := []gateway{start(t, url), start(t, url)}
	projects := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}

	var admitted [3]atomic.Int64
	var requests sync.WaitGroup
	for i := range 300 {
		requests.Go(func() {
			got, err := gateways[i%2].CountQuotas(projects[i%3], []ratelimit.Total{quota("day", 1, 0, 20), quota("month", 1, 0, 30)})
			if err != nil {
				t.Errorf("request %d: %v", i, err)
			} else if got.Admitted {
				admitted[i%3].Add(1)
			}
		})
	}
	requests.Wait()

	for i := range admitted {
		if got := admitted[i].Load(); got != 20 {
			t.Errorf("project %d: %d of 100 requests were admitted, want 20", i, got)
		}
	}
}

func TestQuotas_AndLocksDoNotWaitForEachOther(t *testing.T) {
	t.Parallel()
	url := pgtest.Start(t).URL()
	g := start(t, url)
	must(t, store.Probe(t.Context(), g, me))
	session, err := pgx.Connect(t.Context(), url)
	must(t, err)
	defer session.Close(t.Context()) //nolint:errcheck // the server is stopped anyway

	_, err = session.Exec(t.Context(), "BEGIN; LOCK gateway_locks.projects")
	must(t, err)
	g.wantQuotas("while projects are locked", true, []int64{0}, quota("day", 1, 0, 2))

	_, err = session.Exec(t.Context(), "ROLLBACK; BEGIN; SELECT FROM gateway_locks.quotas FOR UPDATE")
	must(t, err)
	var blocked sync.WaitGroup
	blocked.Go(func() { _, _ = g.CountQuotas(me, []ratelimit.Total{quota("day", 1, 0, 2)}) })
	if err := store.Probe(t.Context(), g, me); err != nil {
		t.Errorf("locking while the project's quota is blocked: %v", err)
	}

	_, err = session.Exec(t.Context(), "ROLLBACK")
	must(t, err)
	blocked.Wait()
}
