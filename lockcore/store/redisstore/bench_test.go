package redisstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/storebench"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func BenchmarkList(b *testing.B) {
	storebench.List(b, openStore(b, redistest.Start(b, "--appendonly", "no").URL()))
}

// BenchmarkDecide compares the store with redis-benchmark calling the same script. Results are comparable only within
// one run.
func BenchmarkDecide(b *testing.B) {
	server := redistest.Start(b, "--appendonly", "no")
	s, client := openStore(b, server.URL()), server.Client(b)
	b.Run("store at 64 callers", func(b *testing.B) { storebench.Acquire(b, s) })
	host, port, err := net.SplitHostPort(server.Addr)
	must(b, err)
	script := s.script.Load()
	must(b, client.ScriptLoad(context.Background(), script.source).Err())
	for _, pipeline := range []string{"1", "16"} {
		b.Run("redis-benchmark -c 64 -P "+pipeline, func(b *testing.B) {
			project := "{" + uuid.NewString() + "}"
			args := []string{
				"-h", host, "-p", port, "-c", "64", "-P", pipeline, "-n", strconv.Itoa(b.N), "-r", "10000", "-q",
				"EVALSHA", script.hash, "6", project + ":fence", project + ":leases", project + ":names", project + ":quota", project + ":epoch", project + ":lease:__rand_int__",
				strconv.Itoa(storebench.Limit), "0", "0", "", "", "", "acquire", locktest.Me.String(), "", "60000", "0", "", "",
			}
			out, err := exec.CommandContext(context.Background(), "redis-benchmark", args...).CombinedOutput() //nolint:gosec // our own arguments
			if err != nil {
				b.Fatalf("running redis-benchmark: %v\n%s", err, out)
			}
		})
	}
}

// BenchmarkProtections measures the cost of recovery and replica confirmation, with two replicas and appendfsync
// always.
func BenchmarkProtections(b *testing.B) {
	primary := redistest.Start(b)
	for _, server := range []*redistest.Server{primary, startReplica(b, primary), startReplica(b, primary)} {
		do(b, server, "config set appendfsync always")
	}
	run := func(name string, c Config) {
		c.URL = primary.URL()
		for _, projects := range []int{1, 250} {
			b.Run(fmt.Sprintf("%s,projects=%d", name, projects), func(b *testing.B) {
				benchPairs(b, openAt(b, c, timeout, io.Discard), primary, projects)
			})
		}
	}
	run("none", Config{Recovery: NoRecovery})
	run("recovery", Config{})
	run("both", Config{MinReplicas: 1})
}

// cpuSeconds returns the CPU time that a server has used.
func cpuSeconds(b *testing.B, client *redis.Client) (seconds float64) {
	info := client.InfoMap(b.Context(), "cpu")
	for _, field := range []string{"used_cpu_sys", "used_cpu_user"} {
		part, err := strconv.ParseFloat(info.Item("CPU", field), 64)
		must(b, err)
		seconds += part
	}
	return seconds
}

// benchPairs measures acquire/release pairs from 64 concurrent callers. Each pair uses a different lock.
func benchPairs(b *testing.B, s store.Store, primary *redistest.Server, projects int) {
	client := primary.Client(b)
	charges, before := make([]ratelimit.Charge, projects), cpuSeconds(b, client)
	for i := range charges {
		charges[i] = ratelimit.Charge{Project: uuid.New(), Limit: storebench.Limit}
	}
	var next atomic.Int64
	storebench.Callers(b, func() error {
		n := int(next.Add(1))
		charge := charges[n%projects]
		command := lockcore.Command{Op: lockcore.Acquire, Key: strconv.Itoa(n), Owner: locktest.Me, TTL: time.Minute}
		_, acquired := s.Decide(context.Background(), charge, command)
		command.Op = lockcore.Release
		_, released := s.Decide(context.Background(), charge, command)
		return errors.Join(acquired, released)
	})
	b.ReportMetric((cpuSeconds(b, client)-before)*1e6/float64(b.N), "redis-µs/op")
}

// BenchmarkRecovery measures how long it takes to restore the leases in a full ledger.
func BenchmarkRecovery(b *testing.B) {
	server := redistest.Start(b)
	s := openPaused(b, server.URL(), Single)
	acquireMany(b, s, maxRemembered)
	for b.Loop() {
		do(b, server, "flushall async")
		settle(b, s)
	}
	b.ReportMetric(float64(s.Recoveries().Restored)/float64(b.N), "leases/op")
}
