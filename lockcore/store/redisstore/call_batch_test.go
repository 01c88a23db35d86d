package redisstore

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// scriptRuns returns how often the server was asked to run a script since its statistics were reset.
func scriptRuns(t *testing.T, server *redistest.Server) (runs int) {
	t.Helper()
	stats := server.Client(t).InfoMap(t.Context(), "commandstats")
	must(t, stats.Err())
	for _, command := range []string{"eval", "evalsha"} {
		if line := stats.Item("Commandstats", "cmdstat_"+command); line != "" {
			var calls int
			_, err := fmt.Sscanf(line, "calls=%d,", &calls)
			must(t, err)
			runs += calls
		}
	}
	return runs
}

// onlyLockScripts returns a Config without the periodic checks, whose scripts would add to scriptRuns.
func onlyLockScripts(server *redistest.Server) Config {
	return Config{URL: server.URL(), Recovery: NoRecovery, MinReplicas: NoConfirmation}
}

// Each run decodes a whole queue, so a crowd's polls must never run one by one, whatever the fault.
func TestBatch_RetriesRejectedPollsTogether(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	for _, test := range []struct {
		name, fault        string
		wantHeld, wantFree error
		wantRuns           int
	}{
		{name: "full server", fault: "config set maxmemory 1", wantFree: store.ErrFull, wantRuns: 3},
		{name: "damaged lease", fault: "set " + hashTag(project) + ":lease:free damaged", wantFree: store.ErrCorrupt, wantRuns: 3},
		{name: "damaged project", fault: "set " + hashTag(project) + ":fence damaged", wantHeld: store.ErrCorrupt, wantFree: store.ErrCorrupt, wantRuns: 3},
		{name: "missing script", fault: "script flush", wantRuns: 2},
		{name: "read-only replica", fault: "replicaof 127.0.0.1 0", wantHeld: store.ErrNotApplied, wantFree: store.ErrNotApplied, wantRuns: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			server := redistest.Start(t)
			s := openAt(t, onlyLockScripts(server), timeout, t.Output())
			s.run([]*batcher.Call{firstPoll(project, "held", 0)})

			batch := make([]*batcher.Call, maxGroupSize)
			for i := range batch {
				batch[i] = firstPoll(project, []string{"held", "free"}[i%2], i+1)
			}
			do(t, server, test.fault)
			do(t, server, "config resetstat")
			s.run(batch)

			for i := 1; i < len(batch); i += 2 {
				held, free, position := batch[i-1], batch[i], i/2+1
				if !errors.Is(held.Err, test.wantHeld) || !errors.Is(free.Err, test.wantFree) {
					t.Fatalf("polls for the held and the free lock: got errors %v and %v, want %v and %v", held.Err, free.Err, test.wantHeld, test.wantFree)
				}
				if got := held.Decision.Turn.Position; held.Err == nil && got != position {
					t.Fatalf("poll for the held lock: got position %d, want %d", got, position)
				}
			}
			if runs := scriptRuns(t, server); runs != test.wantRuns {
				t.Errorf("%d polls for two locks: got %d script runs, want %d", len(batch), runs, test.wantRuns)
			}
		})
	}
}

func TestBatch_RetriesRejectedAcquiresForManySlotsTogether(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s, project := openAt(t, onlyLockScripts(server), timeout, t.Output()), uuid.New()
	s.run([]*batcher.Call{firstPoll(project, "other", 0)}) // loads the script

	batch := make([]*batcher.Call, maxGroupSize)
	for i := range batch {
		batch[i] = firstPoll(project, "a", i+1)
		batch[i].Command.Slots = maxCheapSlots + 1
		batch[i].Command.Poll = lockcore.Poll{}
	}
	do(t, server, "config set maxmemory 1")
	do(t, server, "config resetstat")
	s.run(batch)

	if runs := scriptRuns(t, server); runs != 1 || !errors.Is(batch[0].Err, store.ErrFull) {
		t.Errorf("%d acquires on a full server: got %d script runs and error %v, want 1 run and ErrFull", len(batch), runs, batch[0].Err)
	}
}

func TestBatch_FullServerFailsOnlyAcquiresThatCouldGetASlot(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s, project := openWithStoppedClock(t, server.URL(), Single, timeout), uuid.New()
	slotPoll := func(worker, slots int) *batcher.Call {
		call := firstPoll(project, "a", worker)
		call.Command.Slots = slots
		return call
	}
	holder, leave := slotPoll(1, 1), slotPoll(2, 2)
	s.run([]*batcher.Call{holder})
	leave.Command.Op = lockcore.Release

	// These two acquires don't wait.
	repeated, newcomer := slotPoll(1, 2), slotPoll(3, 2)
	repeated.Command.Owner = holder.Command.Owner
	repeated.Command.Poll = lockcore.Poll{}
	newcomer.Command.Poll = lockcore.Poll{}

	forFreeSlot, forHeldSlot := slotPoll(4, 2), slotPoll(5, 1)
	do(t, server, "config set maxmemory 1")
	s.run([]*batcher.Call{forFreeSlot, forHeldSlot, leave, newcomer, repeated})

	for _, test := range []struct {
		name string
		call *batcher.Call
		want error
	}{
		{name: "poll for a free slot", call: forFreeSlot, want: store.ErrFull},
		{name: "acquire of a free slot", call: newcomer, want: store.ErrFull},
		{name: "poll for a held slot", call: forHeldSlot},
		{name: "leaving the queue", call: leave},
		{name: "holder's repeated acquire", call: repeated},
	} {
		if !errors.Is(test.call.Err, test.want) {
			t.Errorf("%s: got error %v, want %v", test.name, test.call.Err, test.want)
		}
	}
}
