package redisstore

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// openPaused returns a store whose recovery pauses last until endPause is called, so that tests don't depend on timing.
func openPaused(t testing.TB, url string, mode Mode) *redisStore {
	t.Helper()
	s := openAt(t, Config{URL: url, Mode: mode, Recovery: time.Hour}, timeout, io.Discard)
	must(t, ping(s))
	settle(t, s)
	return s
}

// settle waits until the stores have checked all primaries.
func settle(t testing.TB, stores ...*redisStore) {
	t.Helper()
	for _, s := range stores {
		testkit.Eventually(t, "the primaries are checked", func() bool { return checkAll(t.Context(), s) == nil })
	}
}

func checkAll(ctx context.Context, s *redisStore) error {
	return s.eachPrimary(ctx, func(ctx context.Context, server *redis.Client) error {
		return s.watcherOf(server).requestCheck(ctx)
	})
}

// endPause waits until the stores have detected the data loss on their own and restored their leases, then ends the
// recovery pause.
func endPause(t testing.TB, server *redistest.Server, stores ...*redisStore) {
	t.Helper()
	for _, s := range stores {
		testkit.Eventually(t, "the loss is noticed", func() bool { return s.Recoveries().Count > 0 })
	}
	settle(t, stores...)
	client := server.Client(t)
	const script = `redis.call('PERSIST', KEYS[1]) -- lets the script write to a full server
		return redis.call('SET', KEYS[1], (string.gsub(redis.call('GET', KEYS[1]), '^(%d+) %d+', '%1 %1')))`
	for _, key := range client.Keys(t.Context(), "*:primary").Val() {
		must(t, client.Eval(t.Context(), script, []string{key}).Err())
	}
	settle(t, stores...)
}

// worker is a client of one lock, with its own lock token.
type worker struct {
	backend.LockID
	owner uuid.UUID
	lease lockcore.Result
}

func newWorker(project uuid.UUID) *worker {
	return &worker{LockID: backend.LockID{Project: project, Key: uuid.NewString()}, owner: uuid.New()}
}

func (w *worker) rival() *worker { return &worker{LockID: w.LockID, owner: uuid.New()} }

func (w *worker) call(op lockcore.Op) *batcher.Call {
	return &batcher.Call{
		Charge:  ratelimit.Charge{Project: w.Project, Limit: 1_000_000},
		Command: lockcore.Command{Op: op, Key: w.Key, Owner: w.owner, TTL: time.Hour, Holder: "cron-3 pid 4711"},
	}
}

func (w *worker) try(s *redisStore, op lockcore.Op) (lockcore.Result, error) {
	call := w.call(op)
	d, err := s.Decide(context.Background(), call.Charge, call.Command)
	return d.Lease, err
}

func (w *worker) gets(t testing.TB, s *redisStore, op lockcore.Op, want lockcore.Verdict) *worker {
	t.Helper()
	var err error
	if w.lease, err = w.try(s, op); err != nil || w.lease.Verdict != want {
		t.Fatalf("%v: got %+v, %v; want %v", op, w.lease, err, want)
	}
	return w
}

func (w *worker) acquires(t testing.TB, s *redisStore) *worker {
	t.Helper()
	return w.gets(t, s, lockcore.Acquire, lockcore.Granted)
}

func (w *worker) fails(t testing.TB, s *redisStore, op lockcore.Op, want error) {
	t.Helper()
	if got, err := w.try(s, op); !errors.Is(err, want) {
		t.Fatalf("%v: got %+v, %v; want error %q", op, got, err, want)
	}
}

type holders []*worker

// hundredHolders acquires two locks in each of 50 projects, rotating through the stores.
func hundredHolders(t testing.TB, stores ...*redisStore) (all holders) {
	t.Helper()
	for i := range 50 {
		project, s := uuid.New(), stores[i%len(stores)]
		all = append(all, newWorker(project).acquires(t, s), newWorker(project).acquires(t, s))
	}
	return all
}

// secondOwners returns how many of the locks a rival worker can acquire.
func (all holders) secondOwners(s *redisStore) (count int) {
	for _, w := range all {
		if got, _ := w.rival().try(s, lockcore.Acquire); got.Verdict == lockcore.Granted {
			count++
		}
	}
	return count
}

// keepTheirLeases checks that every lease is unchanged and can be renewed.
func (all holders) keepTheirLeases(t testing.TB, s *redisStore) {
	t.Helper()
	for _, w := range all {
		want := w.lease
		want.Verdict, want.Leases = lockcore.LockHeld, 0
		if got := w.rival().gets(t, s, lockcore.Acquire, lockcore.LockHeld).lease; got != want {
			t.Fatalf("the lease is %+v, want %+v", got, want)
		}
		if w.gets(t, s, lockcore.Renew, lockcore.Extended).lease.FencingToken != want.FencingToken {
			t.Fatalf("renewal: got %+v, want fencing token %d", w.lease, want.FencingToken)
		}
	}
}

// survive checks that no rival can acquire any of the locks through the first store, either during recovery or after
// it.
func (all holders) survive(t testing.TB, server *redistest.Server, stores ...*redisStore) {
	t.Helper()
	if count := all.secondOwners(stores[0]); count > 0 {
		t.Fatalf("%d of %d locks got a second owner, want none", count, len(all))
	}
	endPause(t, server, stores...)
	all.keepTheirLeases(t, stores[0])
}

// do splits command on whitespace and sends it to the server.
func do(t testing.TB, server *redistest.Server, command string) {
	t.Helper()
	var args []any
	for word := range strings.FieldsSeq(command) {
		args = append(args, word)
	}
	must(t, server.Client(t).Do(t.Context(), args...).Err())
}

func startReplica(t testing.TB, primary *redistest.Server) *redistest.Server {
	t.Helper()
	do(t, primary, "config set repl-diskless-sync no")
	host, port, _ := strings.Cut(primary.Addr, ":")
	replica := redistest.Start(t, "--replicaof", host, port)
	client := replica.Client(t)
	testkit.Eventually(t, "the replica is in sync", func() bool {
		return client.InfoMap(t.Context(), "replication").Item("Replication", "master_link_status") == "up"
	})
	return replica
}

// stopReplication disconnects a replica from its primary so that it misses all later changes.
func stopReplication(t testing.TB, replica *redistest.Server) {
	t.Helper()
	do(t, replica, "config set masterauth wrong")
	do(t, replica, "client kill type master")
}

// waitForSubscribers waits until count stores have subscribed to release notifications, such as those for force
// releases.
func waitForSubscribers(t testing.TB, server *redistest.Server, count int) {
	t.Helper()
	client := server.Client(t)
	testkit.Eventually(t, strconv.Itoa(count)+" stores have subscribed", func() bool {
		return client.PubSubNumSub(t.Context(), releasesChannel).Val()[releasesChannel] == int64(count)
	})
}
