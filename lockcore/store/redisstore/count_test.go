package redisstore

import (
	"io"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestCount_OneRunDecidesLikeTheRule(t *testing.T) {
	t.Parallel()
	s := openAt(t, Config{URL: redistest.Start(t).URL(), Recovery: NoRecovery}, timeout, io.Discard)
	rapid.Check(t, func(t *rapid.T) {
		charge := ratelimit.Charge{
			Project: uuid.New(), Counter: ratelimit.Requests,
			Limit: rapid.Int64Range(0, 12).Draw(t, "limit"), CallerLimit: rapid.Int64Range(0, 4).Draw(t, "limit per caller"),
			CallerDayLimit: rapid.Int64Range(0, 6).Draw(t, "limit per caller and day"),
		}
		var project ratelimit.Window
		callers := map[uuid.UUID]ratelimit.Window{}
		days := map[uuid.UUID]ratelimit.Day{}
		midnight := ratelimit.DayStart(storetest.T)
		for round := range 6 {
			now := midnight.Add(time.Duration(round-4) * 25 * time.Second)
			s.setNow(now)
			var batch []*store.Call
			for _, id := range rapid.SliceOfN(rapid.ByteRange(1, 4), 1, 10).Draw(t, "callers") {
				charge.Caller = uuid.UUID{id}
				batch = append(batch, &store.Call{Charge: charge})
			}
			if runs := len(s.group(batch)); runs != 1 {
				t.Fatalf("%d runs of the script", runs)
			}
			s.run(batch)
			for i, got := range batch {
				before := ratelimit.Windows{Project: project, Caller: callers[got.Charge.Caller], Day: days[got.Charge.Caller]}
				after, want := ratelimit.TakeCaller(before, got.Charge, false, now)
				days[got.Charge.Caller] = after.Day
				project = after.Project
				callers[got.Charge.Caller] = after.Caller
				if got.Err != nil || got.Decision.Quota != want {
					t.Fatalf("request %d of round %d: %+v, %v; want %+v", i, round, got.Decision.Quota, got.Err, want)
				}
			}
		}
	})
}

func TestCount_FullServerStillCounts(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard)
	s.setNow(storetest.T)
	do(t, server, "config set maxmemory 1")

	for name, ahead := range map[string]int64{"without a block": 0, "with a block": 1} { // each has a script of its own
		charge := ratelimit.Charge{Project: uuid.New(), Counter: ratelimit.Requests, Limit: 2, Ahead: ahead}
		batch := []*store.Call{{Charge: charge}, {Charge: charge}, {Charge: charge}}
		s.run(batch[:1])
		s.run(batch[1:])

		for i, call := range batch {
			if want := i < 2; call.Err != nil || call.Decision.Quota.Admitted != want {
				t.Errorf("%s, request %d with a limit of 2: %+v, %v; want admitted: %t", name, i+1, call.Decision.Quota, call.Err, want)
			}
		}
	}
}
