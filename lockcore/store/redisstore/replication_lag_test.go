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
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
)

// laggingShard is a primary whose two replicas keep reporting but apply nothing, and a store that has noticed.
type laggingShard struct {
	primary  *redistest.Server
	replicas []*redistest.Server
	store    *redisStore
	log      *testkit.Log
	holder   *worker
}

func startLagging(t *testing.T) laggingShard {
	t.Helper()
	l := laggingShard{primary: redistest.Start(t), log: &testkit.Log{}}
	l.replicas = []*redistest.Server{startReplica(t, l.primary), startReplica(t, l.primary)}
	l.store = openAt(t, Config{URL: l.primary.URL()}, timeout, l.log)
	untilState(t, l.store, confirming)
	l.holder = newWorker(uuid.New()).acquires(t, l.store)

	for _, replica := range l.replicas {
		do(t, replica, "client pause 600000 write")
	}
	testkit.Eventually(t, "a renewal succeeds although the replicas lag", func() bool {
		time.Sleep(checkInterval)
		err := decideUnblocked(t, l.store, l.holder.call(lockcore.Renew), l.primary)
		return err == nil && l.store.replicationAt("").state() == lagging
	})
	return l
}

// until waits, without a lock request, until both replicas' lines in the primary's INFO satisfy reached.
func (l laggingShard) until(t *testing.T, what string, reached func(replica, primaryOffset string) bool) {
	t.Helper()
	client := l.primary.Client(t)
	testkit.Eventually(t, what, func() bool {
		info := client.InfoMap(t.Context(), "replication").Val()["Replication"]
		return reached(info["slave0"], info["master_repl_offset"]) && reached(info["slave1"], info["master_repl_offset"])
	})
}

func (l laggingShard) freezeReplicas(t *testing.T) {
	t.Helper()
	for _, replica := range l.replicas {
		replica.Signal(t, syscall.SIGSTOP)
	}
}

func TestLaggingReplicas_LocksGoOnWithAWarning(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)
	wantWarning(t, l.store, laggingWarning)
	if got := l.log.Count("WARN", "far behind"); got != 1 {
		t.Errorf("got %d warnings about the lag, want 1 in the log:\n%s", got, l.log)
	}
	newWorker(uuid.New()).acquires(t, l.store)

	required := openAt(t, Config{URL: l.primary.URL(), MinReplicas: 1}, timeout, io.Discard)
	l.holder.unconfirmed(t, required, lockcore.Renew, l.primary)

	for _, replica := range l.replicas {
		do(t, replica, "client unpause")
	}
	untilState(t, l.store, confirming)
	wantWarning(t, l.store, "")
}

func TestLaggingReplicas_SilenceStopsAnIdleGateway(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)

	l.freezeReplicas(t)
	l.until(t, "neither replica has reported for five seconds", func(replica, _ string) bool { return longSilence.MatchString(replica) })
	newWorker(uuid.New()).unconfirmed(t, l.store, lockcore.Acquire, l.primary)

	do(t, l.primary, "client kill type replica") // as Redis does after repl-timeout
	if err := ping(openAt(t, Config{URL: l.primary.URL()}, timeout, io.Discard)); !errors.Is(err, errUnconfirmed) {
		t.Errorf("a restarted gateway's probe: got error %v, want %q", err, errUnconfirmed)
	}
}

var longSilence = regexp.MustCompile(`lag=([5-9]|\d\d)`)

// The partition is too recent to show as silence, so only a missing confirmation can reveal it.
func TestLaggingReplicas_IdleGatewayWaitsAgainAfterTheyCatchUp(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)
	testkit.Eventually(t, "the last check is outdated", func() bool { return !l.store.replicationAt("").checked.IsWithin(lagKnownFor) })

	for _, replica := range l.replicas {
		do(t, replica, "client unpause")
	}
	l.until(t, "the replicas have caught up", func(replica, offset string) bool { return strings.Contains(replica, "offset="+offset+",") })
	l.freezeReplicas(t)
	newWorker(uuid.New()).unconfirmed(t, l.store, lockcore.Acquire, l.primary)
}

// With a long GATEWAY_STORE_TIMEOUT, replicas that are seconds behind still confirm in time.
func TestLaggingReplicas_AreAwaitedUntilOneWaitFails(t *testing.T) {
	t.Parallel()
	for confirmed, wantWait := range map[int64]bool{0: false, 1: true} {
		var r replication
		r.update(&confirmation{
			wait:     &waitCommand{redis.NewIntResult(confirmed, nil)},
			replicas: &replicaCheck{Cmd: redis.NewCmdResult("lagging a", nil)},
		})
		r.checked.Set(time.Now().Add(time.Hour)) // so that the check is recent even on a busy machine

		if waits, warning := r.shouldWait(), r.warning(); waits != wantWait || (warning == "") != wantWait {
			t.Errorf("after %d replicas confirmed: got shouldWait %t and the warning %q, want %t and a warning otherwise", confirmed, waits, warning, wantWait)
		}
	}
}
