package redisstore

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// unconfirmed runs an operation, unblocks its WAIT command, and checks that it fails because no replica confirmed it.
func (w *worker) unconfirmed(t *testing.T, s *redisStore, op lockcore.Op, primary *redistest.Server) {
	t.Helper()
	wantUnconfirmed(t, s, w.call(op), primary)
}

func wantUnconfirmed(t *testing.T, s *redisStore, call *batcher.Call, primary *redistest.Server) {
	t.Helper()
	const advice = "if another server was promoted, connect to that one"
	if err := decideUnblocked(t, s, call, primary); !errors.Is(err, errUnconfirmed) || !strings.Contains(err.Error(), advice) {
		t.Fatalf("%v without confirmation: got error %v, want %q and the advice %q", call.Command.Op, err, errUnconfirmed, advice)
	}
}

// decideUnblocked runs a call, and ends its WAIT command early, as if it had timed out.
func decideUnblocked(t *testing.T, s *redisStore, call *batcher.Call, primary *redistest.Server) error {
	t.Helper()
	result, client := make(chan error, 1), primary.Client(t)
	go func() { _, err := s.Decide(t.Context(), call.Charge, call.Command); result <- err }()
	testkit.Eventually(t, "the operation ends", func() bool {
		for _, waiting := range waitingClient.FindAllStringSubmatch(client.ClientList(t.Context()).Val(), -1) {
			must(t, client.Do(t.Context(), "client", "unblock", waiting[1]).Err())
		}
		return len(result) == 1
	})
	return <-result
}

var waitingClient = regexp.MustCompile(`(?m)^id=(\d+) .* flags=b .* cmd=wait `)

func TestConfirmation_SurvivesFailoverWithoutTheGateway(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t)
	replica := startReplica(t, primary)
	s := openAt(t, Config{URL: primary.URL(), MinReplicas: 1}, timeout, io.Discard)
	all := hundredHolders(t, s)

	stopReplication(t, replica)
	w := newWorker(uuid.New())
	w.unconfirmed(t, s, lockcore.Acquire, primary)
	w.unconfirmed(t, s, lockcore.Acquire, primary) // a reply to any of these three would reveal the unconfirmed lease
	w.unconfirmed(t, s, lockcore.Read, primary)
	w.rival().unconfirmed(t, s, lockcore.Acquire, primary)
	if got := s.Recoveries().Remembered; got != 100 {
		t.Errorf("the ledger holds %d leases, want the 100 that were confirmed", got)
	}

	must(t, s.Close())
	primary.Kill()
	do(t, replica, "replicaof no one")
	all.survive(t, replica, openPaused(t, replica.URL(), Single))
}

// A rival on the old primary gets a higher fencing token than the real owner has on the new primary. The rival's
// unconfirmed writes must not end the owner's lease.
func TestConfirmation_WritesToOldPrimaryDoNotEndLeases(t *testing.T) {
	t.Parallel()
	replaced := redistest.Start(t)
	promoted := startReplica(t, replaced)
	address := redistest.StartProxy(t, replaced.Addr)
	stale := openAt(t, Config{URL: address.URL(), MinReplicas: 1, Recovery: time.Hour}, timeout, io.Discard)
	project := newWorker(uuid.New()).acquires(t, stale).Project
	waitForSubscribers(t, replaced, 1)

	do(t, promoted, "replicaof no one")
	current := openPaused(t, promoted.URL(), Single)
	endPause(t, promoted, current)

	owners := map[string]*worker{}
	for name, change := range map[string]func(*lockcore.Command){
		"shorter acquire": func(c *lockcore.Command) { c.TTL /= 2 },
		"shorter renewal": func(c *lockcore.Command) { c.Op, c.TTL = lockcore.Renew, c.TTL/2 },
		"longer renewal":  func(c *lockcore.Command) { c.Op, c.TTL = lockcore.Renew, c.TTL*2 },
		"release":         func(c *lockcore.Command) { c.Op = lockcore.Release },
		"end of a job": func(c *lockcore.Command) {
			c.Op = lockcore.Release
			c.Job = lockcore.Job{Marked: true, Period: time.Hour}
		},
	} {
		owners[name] = newWorker(project).acquires(t, current)
		call := owners[name].rival().call(lockcore.Acquire)
		wantUnconfirmed(t, stale, call, replaced)
		change(&call.Command)
		wantUnconfirmed(t, stale, call, replaced)
	}
	testkit.Eventually(t, "the gateway remembers its own lease and both shortened ones", func() bool { return stale.Recoveries().Remembered >= 3 })

	// Follow the advice in the error.
	address.Stop()
	address.MoveTo(promoted.Addr)
	address.Resume(t)
	endPause(t, promoted, stale)

	for name, owner := range owners {
		if got, err := owner.rival().try(current, lockcore.Acquire); got.Verdict != lockcore.LockHeld || got.FencingToken != owner.lease.FencingToken {
			t.Errorf("after a rival's unconfirmed %s, an acquire got %+v, %v; want the lock held with the token %d", name, got, err, owner.lease.FencingToken)
		}
	}
}

func TestConfirmation_DoesNotBlockRequestCounting(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	replicas := []*redistest.Server{startReplica(t, server), startReplica(t, server)}
	s, client := openAt(t, Config{URL: server.URL()}, time.Hour, io.Discard), server.Client(t)
	untilState(t, s, confirming)
	do(t, server, "config set repl-timeout 3600")
	for _, replica := range replicas {
		replica.Signal(t, syscall.SIGSTOP)
	}

	for i := range pipelines {
		go func() { _, _ = newWorker(uuid.New()).try(s, lockcore.Acquire) }() // blocks until the store is closed
		testkit.Eventually(t, "a pipeline waits", func() bool {
			return len(waitingClient.FindAllString(client.ClientList(t.Context()).Val(), -1)) == i+1
		})
	}
	newWorker(uuid.New()).gets(t, s, lockcore.NoOp, lockcore.NoResult)
}

func TestConfirmation_DeniedWaitFailsCallsWithoutCausingOutage(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	do(t, server, "acl setuser default -wait")
	s := openAt(t, Config{URL: server.URL(), MinReplicas: 1}, timeout, io.Discard)
	newWorker(uuid.New()).fails(t, s, lockcore.Acquire, store.ErrUnknown)
	if err := ping(s); !errors.Is(err, store.ErrIsolated) {
		t.Errorf("Ping with WAIT denied: got error %v, want %q", err, store.ErrIsolated)
	}
}

// testClusterConfirmation needs a cluster in which only the first node has a replica. Recovery is off because it would
// refresh the topology, and the test needs redirects.
func testClusterConfirmation(t *testing.T, c *clusterFixture) {
	s := openAt(t, Config{URL: c.URL(), Mode: Cluster, MinReplicas: 1, Recovery: NoRecovery}, timeout, io.Discard)
	w := newWorker(c.callerAt(t, s, 0).project).acquires(t, s)
	move := c.BeginMove(t, c.slot(t, w.Project), c.Nodes[0], c.Nodes[1])
	move.Some(t, 100)
	w.unconfirmed(t, s, lockcore.Renew, c.Nodes[1]) // after ASK
	move.End(t)
	w.unconfirmed(t, s, lockcore.Renew, c.Nodes[1]) // after MOVED
	c.BeginMove(t, c.slot(t, w.Project), c.Nodes[1], c.Nodes[0]).End(t)
	w.gets(t, s, lockcore.Renew, lockcore.Extended)
}
