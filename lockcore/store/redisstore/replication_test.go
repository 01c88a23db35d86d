package redisstore

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
)

// replicasWithInfo is replicas.lua with the reply to INFO in ARGV[3] and the time in ARGV[4].
var replicasWithInfo = `local function clock() return ARGV[4] end
local function with_info(command, ...) return command == 'INFO' and ARGV[3] or redis.pcall(command, ...) end
local redis = {call = redis.call, error_reply = redis.error_reply, pcall = with_info}
` + replicasSource

func TestReplicas_Rule(t *testing.T) {
	t.Parallel()
	const loading, backupTool = "state=online,offset=0,lag=0", "state=online,offset=0,lag=3"
	lag := func(seconds int) string { return fmt.Sprint("state=online,offset=4711,lag=", seconds) }

	// step is what one check finds.
	type step struct {
		replicas   []string
		after      int    // seconds since the previous step
		id         string // the replication ID, if it has changed
		watchedID  string // the replication ID from the gateway's previous check, if that was recent
		hasBacklog string // "0" if the backlog is inactive
		want       replicaState
	}
	sees := func(want replicaState, replicas ...string) step { return step{replicas: replicas, want: want} }
	two := sees(confirming, lag(0), lag(1))
	partitioned := sees(silent, lag(6), lag(7))

	client := redistest.Start(t, "--appendonly", "no").Client(t)
	for name, steps := range map[string][]step{
		"a sole replica freezes":      {sees(oneReplica, lag(0)), sees(oneReplica, lag(3)), sees(oneReplica, lag(30)), sees(noReplica)},
		"a sole replica resyncs":      {sees(oneReplica, lag(0)), sees(noReplica, "state=wait_bgsave,offset=0,lag=0"), sees(noReplica, loading)},
		"a backup tool is no spare":   {sees(oneReplica, lag(0), backupTool), sees(oneReplica, lag(3), backupTool)},
		"a loading one is no spare":   {two, sees(oneReplica, loading, lag(0)), sees(oneReplica, loading, lag(9))},
		"one freezes, then the other": {two, sees(confirming, lag(4), lag(0)), sees(oneReplica, lag(5), lag(1)), sees(oneReplica, lag(9), lag(5))},
		"one closes, one is silent":   {two, sees(oneReplica, lag(3))},
		"one of three is lost":        {sees(confirming, lag(0), lag(0), lag(0)), sees(confirming, lag(50), lag(0), lag(1))},
		"all close their connections": {two, {after: 15, want: noReplica}},
		"all fall silent, a moment apart": {
			two, sees(silent, lag(2), lag(3)), sees(silent, lag(3), lag(5)), sees(silent, lag(60)), sees(silent), {after: 1000, want: silent},
		},
		"the silence is noticed late":       {two, partitioned},
		"they vanish while nobody looks":    {two, {after: 70, want: silent}},
		"they close while a gateway looks":  {two, {after: 70, watchedID: "a", want: noReplica}},
		"it looked at another server":       {two, {after: 70, watchedID: "b", want: silent}},
		"watching doesn't end a silence":    {two, partitioned, {after: 70, watchedID: "a", want: silent}},
		"watching keeps the record fresh":   {two, {replicas: two.replicas, after: 70, want: confirming}, sees(noReplica)},
		"one returns":                       {two, partitioned, sees(silent, loading), sees(oneReplica, lag(0)), sees(noReplica)},
		"both return":                       {two, partitioned, two},
		"a replica is promoted":             {two, {id: "b", after: 70, want: noReplica}},
		"a silent replica is promoted":      {two, partitioned, {id: "b", want: noReplica}},
		"a confirming primary restarts":     {two, {id: "b", hasBacklog: "0", after: 70, want: noReplica}},
		"an isolated primary frees backlog": {two, partitioned, {id: "b", hasBacklog: "0", after: 3600, want: silent}},
	} {
		t.Run(name, func(t *testing.T) {
			now := 1_800_000_000
			for i, s := range steps {
				now += s.after
				info := "# Replication\r\nrole:master\r\n"
				for n, replica := range s.replicas {
					info += fmt.Sprintf("slave%d:ip=192.0.2.1,port=6379,%s\r\n", n, replica)
				}
				info += fmt.Sprintf("master_replid:%s\r\nrepl_backlog_active:%s\r\n", cmp.Or(s.id, "a"), cmp.Or(s.hasBacklog, "1"))

				check := replicaCheck{Cmd: client.Eval(t.Context(), replicasWithInfo, []string{name}, s.watchedID, "", info, now)}
				if got, err := check.state(), check.Err(); got != s.want {
					t.Fatalf("step %d, with the replicas %q: got the state %q and error %v, want %q", i+1, s.replicas, got, err, s.want)
				}
			}
		})
	}
}

// untilState probes a store that isn't a cluster until it knows that its primary is in the given state.
func untilState(t *testing.T, s *redisStore, want replicaState) {
	t.Helper()
	testkit.Eventually(t, "the replicas' state is "+string(want), func() bool {
		_ = ping(s) // fails if the replicas are silent
		return s.replicationAt("").state() == want
	})
}

func TestDefaultConfirmation_StopsAnIsolatedPrimaryUntilTheWayOut(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t)
	replicas := []*redistest.Server{startReplica(t, primary), startReplica(t, primary)}
	s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	untilState(t, s, confirming)
	holder := newWorker(uuid.New()).acquires(t, s)

	for _, replica := range replicas {
		replica.Signal(t, syscall.SIGSTOP)
	}
	holder.unconfirmed(t, s, lockcore.Renew, primary)
	testkit.Eventually(t, "the gateway notices the silence", func() bool {
		newWorker(uuid.New()).unconfirmed(t, s, lockcore.Acquire, primary)
		return s.replicationAt("").state() == silent
	})

	do(t, primary, "client kill type replica") // as Redis does after repl-timeout
	restarted := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	err := ping(restarted)
	if !errors.Is(err, errUnconfirmed) {
		t.Fatalf("a restarted gateway's probe: got error %v, want %q", err, errUnconfirmed)
	}
	newWorker(uuid.New()).unconfirmed(t, restarted, lockcore.Acquire, primary)
	newWorker(uuid.New()).acquires(t, openAt(t, Config{URL: primary.URL(), MinReplicas: NoConfirmation}, timeout, io.Discard))

	advice := health.StoreUnavailable.Of(err)[0].Advice
	_, wayOut, _ := strings.Cut(advice, "redis-cli ")
	if manual, err := os.ReadFile("../../../docs/redis-failover.md"); wayOut == "" || !strings.Contains(string(manual), wayOut) {
		t.Fatalf("the advice is %q, want a command that is also in the manual (error %v)", advice, err)
	}
	do(t, primary, strings.ReplaceAll(wayOut, "'", ""))
	untilState(t, restarted, noReplica)
	holder.gets(t, restarted, lockcore.Renew, lockcore.Extended)
}

func TestDefaultConfirmation_GoesOnAsReplicasAreLost(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t)
	first, second := startReplica(t, primary), startReplica(t, primary)
	s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	untilState(t, s, confirming)
	holder := newWorker(uuid.New()).acquires(t, s)
	wantWarning(t, s, "")

	first.Signal(t, syscall.SIGSTOP)
	testkit.Eventually(t, "the gateway stops waiting", func() bool {
		holder.gets(t, s, lockcore.Renew, lockcore.Extended)
		time.Sleep(50 * time.Millisecond)
		return s.replicationAt("").state() == oneReplica
	})
	wantWarning(t, s, oneReplicaWarning)

	second.Signal(t, syscall.SIGSTOP)
	holder.gets(t, s, lockcore.Renew, lockcore.Extended)
}

// The manual says to stop replicas one at a time, because Redis is silent while it saves its data before exiting.
func TestDefaultConfirmation_GoesOnAsReplicasShutDownInTurn(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	primary := redistest.Start(t)
	replicas := []*redistest.Server{startReplica(t, primary), startReplica(t, primary)}
	s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	untilState(t, s, confirming)
	holder := newWorker(uuid.New()).acquires(t, s)

	for i, replica := range replicas {
		keys := replica.Client(t).DBSize(t.Context()).Val()
		do(t, replica, fmt.Sprint("config set rdb-key-save-delay ", (3*time.Second).Microseconds()/keys))
		must(t, replica.Client(t).ConfigSet(t.Context(), "save", "3600 1").Err())
		replica.Signal(t, syscall.SIGTERM)
		testkit.Eventually(t, "the replica exits", func() bool {
			holder.gets(t, s, lockcore.Renew, lockcore.Extended)
			time.Sleep(50 * time.Millisecond)
			return s.replicationAt("").state() == []replicaState{oneReplica, noReplica}[i]
		})
	}
}

// A record outlives its replicas if Redis refuses to delete it, or if resharding moves the check to another hash slot.
func TestDefaultConfirmation_IgnoresARecordThatItSawBecomeOutdated(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t)
	replicas := []*redistest.Server{startReplica(t, primary), startReplica(t, primary)}
	s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	untilState(t, s, confirming)
	holder := newWorker(uuid.New()).acquires(t, s)

	do(t, primary, "config set min-replicas-to-write 1")
	for _, replica := range replicas {
		replica.Kill()
	}
	testkit.Eventually(t, "the gateway sees the replicas leave while Redis refuses writes", func() bool {
		renewal := holder.call(lockcore.Renew)
		_, err := s.Decide(t.Context(), renewal.Charge, renewal.Command)
		return err != nil && s.replicationAt("").state() == noReplica
	})

	client, key := primary.Client(t), replicasKey(uuid.Nil)
	id := client.InfoMap(t.Context(), "replication").Item("Replication", "master_replid")
	do(t, primary, "config set min-replicas-to-write 0")
	must(t, client.Set(t.Context(), key, fmt.Sprint("confirming ", id, " ", time.Now().Add(-time.Minute).Unix()), 0).Err())
	testkit.Eventually(t, "the outdated record is deleted", func() bool {
		holder.gets(t, s, lockcore.Renew, lockcore.Extended)
		time.Sleep(50 * time.Millisecond)
		return client.Exists(t.Context(), key).Val() == 0
	})
}

func TestDefaultConfirmation_SaysThatReplicasMayBeSlow(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t)
	replicas := []*redistest.Server{startReplica(t, primary), startReplica(t, primary)}
	s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
	untilState(t, s, confirming)

	for _, replica := range replicas {
		do(t, replica, "client pause 60000 write") // it keeps reporting to its primary, but applies nothing
	}
	err := ping(s)
	if !errors.Is(err, errUnconfirmed) {
		t.Fatalf("probe with slow replicas: got error %v, want %q", err, errUnconfirmed)
	}
	wantText(t, health.StoreUnavailable.Of(err)[0].Advice, "raise GATEWAY_STORE_TIMEOUT")
}

func TestDefaultConfirmation_GoesOnIfWaitIsForbidden(t *testing.T) {
	t.Parallel()
	for name, args := range map[string]string{"ACL": "--user default on nopass ~* &* +@all -wait", "renamed": "--rename-command wait hidden"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary := redistest.Start(t, strings.Fields(args)...)
			startReplica(t, primary)
			startReplica(t, primary)
			s := openAt(t, Config{URL: primary.URL()}, timeout, io.Discard)
			untilState(t, s, confirming)

			newWorker(uuid.New()).acquires(t, s)
			wantWarning(t, s, forbiddenWaitWarning)
			lines, err := s.Durability(t.Context())
			must(t, err)
			wantText(t, lines, "let the gateway's user run WAIT")
		})
	}
}

func wantWarning(t *testing.T, s *redisStore, want string) {
	t.Helper()
	if got := strings.Join(s.Warnings(), "\n"); got != want {
		t.Errorf("the store's warnings: got %q, want %q", got, want)
	}
}
