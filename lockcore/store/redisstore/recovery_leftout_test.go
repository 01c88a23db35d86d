package redisstore

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

// useLocks acquires and releases count new locks in a project, sending each operation to a random gateway.
func useLocks(t *testing.T, project uuid.UUID, count int, gateways ...*redisStore) {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 0))

	for range count / 100 {
		var workers holders
		for range 100 {
			workers = append(workers, newWorker(project))
		}

		for _, op := range []lockcore.Op{lockcore.Acquire, lockcore.Release} {
			calls := map[*redisStore][]*batcher.Call{}
			for _, w := range workers {
				s := gateways[random.IntN(len(gateways))]
				calls[s] = append(calls[s], w.call(op))
			}

			for s, batch := range calls {
				s.run(batch)
				for _, call := range batch {
					must(t, call.Err)
				}
			}
		}
	}
}

func TestRecovery_FreesReleasedLocksInASmallRedis(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ gateways, locks int }{{3, 9000}, {1, 12_000}} {
		t.Run(fmt.Sprintf("gateways=%d", c.gateways), func(t *testing.T) {
			t.Parallel()
			server := redistest.Start(t, "--appendonly", "no")
			client := server.Client(t)
			empty := redisinfo.MemoryOf(client.InfoMap(t.Context(), "memory").Val()).Used

			var gateways []*redisStore
			for range c.gateways {
				gateways = append(gateways, openPaused(t, server.URL(), Single))
			}

			project := uuid.New()
			all := hundredHolders(t, gateways...)
			useLocks(t, project, c.locks, gateways...)

			// Leave 2.2 MB for connections and data, whatever this version of Redis needs for itself.
			do(t, server, "config set maxmemory "+strconv.FormatInt(empty+2_200_000, 10))
			do(t, server, "flushall")
			settle(t, gateways...) // so that all leases are restored before the pause's last checks

			endPause(t, server, gateways...)
			if held := client.ZCard(t.Context(), hashTag(project)+":leases").Val(); held > 0 {
				t.Errorf("%d of %d released locks are held after the recovery, want none", held, c.locks)
			}
			all.keepTheirLeases(t, gateways[0])
			newWorker(project).acquires(t, gateways[0]) // a full Redis would refuse it
		})
	}
}

func TestRestore_OmitsReleasesWhenOtherDataFillsMemory(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no", "--maxmemory", "20mb")
	client := server.Client(t)
	ceiling := new(restoreResult).addReleases(t.Context(), client, []ledger.DueChange{releaseOf(newWorker(uuid.New()).LockID)})

	wantOmitted := func(when string, want uint64) {
		t.Helper()
		changes := []ledger.DueChange{releaseOf(newWorker(uuid.New()).LockID)}
		keys, args := restoreArguments(&epoch{}, changes, ceiling, 0)
		reply, err := client.Eval(t.Context(), restoreSource, keys, args...).Int64Slice()
		must(t, err)

		var got restoreResult
		if got.add(changes, reply); got.omitted != want {
			t.Errorf("%s, %d releases were left out, want %d", when, got.omitted, want)
		}
	}

	wantOmitted("in an empty Redis", 0)
	must(t, client.SetRange(t.Context(), "others", 18<<20, "x").Err())
	wantOmitted("after the memory was taken", 1)
}

func TestRestore_LimitsMemoryUsedByReleases(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	client := server.Client(t)
	batch := []ledger.DueChange{releaseOf(newWorker(uuid.New()).LockID)}

	sent := restoreResult{releaseBytes: hiddenReleasesSize}
	expect := func(when string, want releaseCeiling) {
		t.Helper()
		if got := sent.addReleases(t.Context(), client, batch); got != want {
			t.Errorf("%s, the ceiling for releases is %d, want %d", when, got, want)
		}
	}

	expect("without a limit", allReleases)

	sent.releaseBytes = 0
	do(t, server, "config set maxmemory 100000000")
	expect("with free memory", 85_000_000)
	do(t, server, "config set maxmemory 1000")
	expect("in a full Redis", noReleases)

	do(t, server, "acl setuser default -info")
	sent.releaseBytes = hiddenReleasesSize - sizeOfReleases(batch)
	expect("for the last batch that a hidden limit allows", allReleases)
	expect("for the batch after it", noReleases)
}

func TestReleaseCeiling_LeavesSpaceForTheReleases(t *testing.T) {
	lease := ledger.DueChange{Change: ledger.Change{Version: ledger.Version{Owner: uuid.Max}}}
	batch := []ledger.DueChange{lease, releaseOf(backend.LockID{Key: "key"})}

	for ceiling, want := range map[releaseCeiling]int64{allReleases: -1, noReleases: 0, 1000: 1000 - releaseSize - 3} {
		if got := ceiling.before(batch); got != want {
			t.Errorf("with a ceiling of %d, Redis may use %d bytes before the batch, want %d", ceiling, got, want)
		}
	}
}

// slowGateway is a scenario in which one gateway restores its leases only after the other has omitted its releases for
// lack of memory.
type slowGateway struct {
	server          *redistest.Server
	proxy           *redistest.Proxy
	slow, releasing *redisStore
}

func newSlowGateway(t *testing.T) *slowGateway {
	t.Helper()
	server := redistest.Start(t, "--appendonly", "no")
	proxy := redistest.StartProxy(t, server.Addr)
	return &slowGateway{server, proxy, openPaused(t, proxy.URL(), Single), openPaused(t, server.URL(), Single)}
}

// loseData disconnects the slow gateway, empties Redis and leaves it no memory for releases.
func (g *slowGateway) loseData(t *testing.T) {
	t.Helper()
	g.proxy.Stop()
	do(t, g.server, "config set maxmemory 1")
	do(t, g.server, "flushall")
	settle(t, g.releasing)
}

func TestRecovery_ResendsOmittedReleases(t *testing.T) {
	t.Parallel()
	g := newSlowGateway(t)
	release := func(w *worker) *worker { return w.gets(t, g.releasing, lockcore.Release, lockcore.Released) }
	renew := func(w *worker, s *redisStore) *worker { return w.gets(t, s, lockcore.Renew, lockcore.Extended) }
	grant := func(s *redisStore) *worker { return newWorker(uuid.New()).acquires(t, s) }

	held := grant(g.slow)
	released := map[string]*worker{
		"granted at the other gateway":         release(grant(g.slow)),
		"renewed at the other gateway":         release(renew(renew(grant(g.releasing), g.slow), g.releasing)),
		"granted there, and then granted here": release(release(grant(g.slow)).rival().acquires(t, g.releasing)),
	}

	g.loseData(t)
	g.proxy.Resume(t)
	settle(t, g.slow, g.releasing)
	endPause(t, g.server, g.slow, g.releasing)
	do(t, g.server, "config set maxmemory 0")

	holders{held}.keepTheirLeases(t, g.releasing)
	for name, w := range released {
		if got, err := w.rival().try(g.releasing, lockcore.Acquire); got.Verdict != lockcore.Granted {
			t.Errorf("acquiring a released lock that was %s: %v, %v; want it granted", name, got.Verdict, err)
		}
	}
}

// A client that reuses its lock token acquires the restored lease. The old release must not end that lease.
func TestRecovery_DoesNotResendReleasesAfterPause(t *testing.T) {
	t.Parallel()
	g := newSlowGateway(t)
	w := newWorker(uuid.New()).acquires(t, g.slow).gets(t, g.releasing, lockcore.Release, lockcore.Released)

	g.loseData(t)
	endPause(t, g.server, g.releasing)
	g.proxy.Resume(t)
	settle(t, g.slow)
	do(t, g.server, "config set maxmemory 0")
	w.gets(t, g.slow, lockcore.Acquire, lockcore.Extended)

	// This release was sent during the pause but arrives after it.
	watcher := g.releasing.recovery.watch("")
	delayed := releaseOf(w.LockID)
	delayed.Fence = w.lease.FencingToken
	e := watcher.latest.Load()
	must(t, watcher.restoreChanges(g.server.Client(t), e, []ledger.DueChange{delayed}, &restoreResult{deadline: e.pausedUntil}))

	settle(t, g.releasing)
	holders{w}.keepTheirLeases(t, g.releasing)
}

func TestOmittedReleases_AreDroppedIfPauseMayHaveEnded(t *testing.T) {
	for name, c := range map[string]struct {
		next *epoch
		kept bool
	}{
		"the pause continues":            {&epoch{id: 1, now: 9, pausedUntil: 10}, true},
		"the pause was extended in time": {&epoch{id: 1, now: 9, pausedUntil: 20}, true},
		"the pause has ended":            {&epoch{id: 1, now: 10, pausedUntil: 10}, false},
		"the pause may have restarted":   {&epoch{id: 1, now: 11, pausedUntil: 20}, false},
		"another epoch has started":      {&epoch{id: 8, now: 9, pausedUntil: 20}, false},
	} {
		var l leftOutReleases
		l.trackPause(&epoch{id: 1, now: 5, pausedUntil: 10})
		l.releases = make([]ledger.DueChange, 1)

		l.trackPause(c.next)
		if kept := len(l.releases) > 0; kept != c.kept {
			t.Errorf("%s: the releases are kept: %t, want %t", name, kept, c.kept)
		}
	}
}
