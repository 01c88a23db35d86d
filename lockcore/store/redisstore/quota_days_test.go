package redisstore

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestCounting(t *testing.T) {
	t.Parallel()
	url := redistest.Start(t, "--appendonly", "no").URL()
	storetest.RunCounting(t, func(t *testing.T) (gateways []storetest.Harness) {
		for range 2 {
			s := openStore(t, url)
			gateways = append(gateways, storetest.NewHarness(s, s.setNow))
		}
		return gateways
	})
}

func TestDailyLimit_SkipsNewCallersWhenMemoryIsLow(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	s := openStore(t, server.URL())
	client := server.Client(t)
	project := uuid.New()
	wantToday := func(caller uuid.UUID, want int64) {
		t.Helper()
		charge := ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Caller: caller, CallerDayLimit: 9}
		if got := decide(t, s, charge, lockcore.Command{}).Quota; !got.Admitted || got.CallerDayUsed != want {
			t.Fatalf("counting a request: got %+v, want it admitted with a daily caller count of %d", got, want)
		}
	}
	fillTo := func(percent int) {
		used, err := strconv.Atoi(client.InfoMap(t.Context(), "memory").Item("Memory", "used_memory"))
		must(t, err)
		must(t, client.ConfigSet(t.Context(), "maxmemory", strconv.Itoa(used*100/percent)).Err())
	}
	s.setNow(locktest.T)
	must(t, client.SetRange(t.Context(), "ballast", 20<<20, "x").Err()) // so that buffers hardly change the percentage

	fillTo(80)
	wantToday(locktest.Me, 1)
	midnight := ratelimit.DayStart(locktest.T).Add(ratelimit.DayLength)
	if left := client.TTL(t.Context(), hashTag(project)+":day").Val(); (left - time.Until(midnight)).Abs() > 10*time.Minute {
		t.Errorf("the record expires in %v, want it to expire at %v", left, midnight)
	}

	fillTo(90)
	wantToday(locktest.Other, 0)
	wantToday(locktest.Me, 2)
	lock := lockcore.Command{Op: lockcore.Acquire, Key: "key", Owner: locktest.Me, TTL: time.Minute}
	decide(t, s, ratelimit.Charge{Project: project}, lock)

	t.Log("a server that hides its limit")
	fillTo(200)
	must(t, client.Do(t.Context(), "ACL", "SETUSER", "default", "-info").Err())
	wantToday(locktest.Other, 0)
	wantToday(locktest.Me, 3)
	must(t, client.ConfigSet(t.Context(), "maxmemory", "0").Err())
	wantToday(locktest.Other, 1)
}

func TestDailyLimit_CountsNewCallersWhileReplicaStalls(t *testing.T) {
	t.Parallel()
	const limit = 16 << 20
	server := redistest.Start(t, "--appendonly", "no", "--maxmemory", strconv.Itoa(limit),
		"--repl-backlog-size", "1mb") // the backlog counts as used memory, and Valkey's default is 10 MB
	s := openStore(t, server.URL())
	client := server.Client(t)

	startReplica(t, server).Signal(t, syscall.SIGSTOP)

	// The data stays small, but the writes pile up for the replica.
	value := strings.Repeat("x", 1<<20)
	testkit.Eventually(t, "the replica's buffer is larger than the limit", func() bool {
		must(t, client.Set(t.Context(), "ballast", value, 0).Err())
		buffers, _ := strconv.Atoi(client.InfoMap(t.Context(), "memory").Item("Memory", "mem_not_counted_for_evict"))
		return buffers > limit
	})

	charge := ratelimit.Charge{Project: uuid.New(), Counter: ratelimit.Requests, Caller: locktest.Me, CallerDayLimit: 9}
	if got := decide(t, s, charge, lockcore.Command{}).Quota; got.CallerDayUsed != 1 {
		t.Errorf("a new caller's request got %+v, want it counted for the day", got)
	}
}
