package faults

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit/shardtest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// startReplicated starts a primary that syncs every write, and a replica that doesn't have to confirm.
func startReplicated(t *testing.T, d *deployment) {
	startRedis(t, d)
	d.redis.do(d.redis.primary, "config", "set", "appendfsync", "always")
	d.redis.addReplica()
}

var replicatedFaults = []fault{
	{name: "clean-restart", inject: func(r *round) { restartCleanly(r, func() {}) }},
	{name: "missed-epoch", inject: missEpoch},
	{name: "clock-corrected", inject: correctClock},
	{name: "address-moved", inject: moveAddress, loses: unconfirmed, final: true},
}

// restartCleanly starts two epochs: one with the restart, and one when the replica is back.
func restartCleanly(r *round, beforeReplica func()) {
	atOnce(20, r.acquireAndRelease)
	replica := r.redis.replicas[0]
	replica.Signal(r.t, syscall.SIGSTOP)
	r.redis.primary.Signal(r.t, syscall.SIGTERM)
	r.sleep(time.Second, 4*time.Second)
	r.redis.primary.Restart(r.t)
	beforeReplica()
	replica.Signal(r.t, syscall.SIGCONT)
	r.redis.untilReplicated()
}

// missEpoch lets one gateway see only the second of them.
func missEpoch(r *round) {
	atOnce(20, r.acquireAndRelease)
	r.sleep(time.Second/2, time.Second)
	g := r.victim()
	g.signal(syscall.SIGSTOP)
	r.redis.primary.Kill()
	replica := r.redis.replicas[0]
	replica.Signal(r.t, syscall.SIGSTOP)
	r.redis.primary.Restart(r.t)
	r.sleep(2*time.Second, 3*time.Second)
	replica.Signal(r.t, syscall.SIGCONT)
	r.redis.untilReplicated()
	g.signal(syscall.SIGCONT)
}

// correctClock leaves the primary's record as a clock would that was an hour ahead at a restart. The real clock has to
// stay right, because clients and judge share it.
func correctClock(r *round) {
	const script = `local ahead = string.format('%d', (redis.call('TIME')[1] + 3600) * 1000000)
		local previous, checked, rest = string.match(redis.call('GET', KEYS[1]), '^(%d+) %d+ %d+ %d+ (%d+) %S+( .*)')
		return redis.call('SET', KEYS[1], string.format('%s %d %s %s %s restart%s', ahead, ahead + 3000000, previous, checked, ahead, rest))`
	command("eval", script, 1, "{00000000-0000-0000-0000-000000000000}:primary")(r)
	r.sleep(time.Second/2, time.Second)
}

// moveAddress leads the primary's address to a replica that lags. Open connections fall silent, as with a virtual IP
// address. A gateway that has just started begins the pause at once, and the others have to be in time.
func moveAddress(r *round) {
	next, fresh := r.redis.replicas[0], r.random.IntN(len(r.gateways))
	r.resting.Store(true)
	defer r.resting.Store(false)
	r.gateways[fresh].stop(syscall.SIGTERM)
	r.sleep(2*time.Second, 3*time.Second) // workers finish, and the replica gets what only this gateway knew
	r.redis.do(next, "config", "set", "masterauth", "wrong")
	r.redis.do(next, "client", "kill", "type", "master")
	r.addHolders()
	r.redis.do(next, "replicaof", "no", "one")
	r.proxy.MoveTo(next.Addr)
	r.gateways[fresh].start()
	for end := time.Now().Add(2 * recoveryPause); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		r.rival(r.anyHolder()).send(history.Acquire, fresh)
	}
}

// TestCheck_WarnsWhereRecoveryIsBlind covers the servers on which no fault can be survived for certain.
func TestCheck_WarnsWhereRecoveryIsBlind(t *testing.T) {
	t.Parallel()
	server := func() string { return redistest.Start(t).Addr }
	for warning, proxy := range map[string]shardtest.Proxy{
		"several shards behind one address": {Shards: []string{server(), server()}},
		"scripts can't read master_replid":  {Shards: []string{server()}, NoInfoInScripts: true},
	} {
		check := harness.Command(t, harness.New(t, harness.Settings{"GATEWAY_STORE": "redis://" + proxy.Start(t)}).Settings, "check")
		out, err := check.CombinedOutput()
		isWarning := func(line string) bool { return strings.HasPrefix(line, "warning: ") && strings.Contains(line, warning) }
		if err != nil || !slices.ContainsFunc(strings.Split(string(out), "\n"), isWarning) || strings.Contains(string(out), "is put back if") {
			t.Errorf("want success, the warning %q, and no promise of recovery; got %v:\n%s", warning, err, out)
		}
	}
}
