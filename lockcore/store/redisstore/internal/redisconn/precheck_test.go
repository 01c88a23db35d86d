package redisconn

import (
	"context"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func openAsOnWindows(t *testing.T, url, mode string) redis.UniversalClient {
	t.Helper()
	client, err := openForOS("windows", Config{URL: url, Mode: mode, Timeout: timeout, PoolSize: 4})
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func fillPool(t *testing.T, client redis.UniversalClient) {
	t.Helper()
	testkit.Eventually(t, "the pool is full", func() bool {
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() { client.Do(t.Context(), "wait", 1, 20) })
		}
		all.Wait()
		return client.PoolStats().IdleConns == 4
	})
}

func incrementInPipeline(t *testing.T, client redis.UniversalClient) *redis.IntCmd {
	pipe := client.Pipeline()
	count := pipe.Incr(t.Context(), "count")
	_, _ = pipe.Exec(t.Context()) // the command carries the same error
	return count
}

func TestPrecheck_UnresponsiveConnectionsCauseOnlyOneTimeout(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	proxy := redistest.StartProxy(t, server.Addr)
	client := openAsOnWindows(t, proxy.URL(), "")
	fillPool(t, client)

	proxy.MoveTo(server.Addr)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if client.Ping(ctx).Err() == nil {
		t.Fatal("PING on an unresponsive connection succeeded, want a timeout")
	}

	if count, err := incrementInPipeline(t, client).Result(); count != 1 || err != nil {
		t.Errorf("after a timeout, the first INCR returned %d, %v; want 1", count, err)
	}
}

func TestPrecheck_ClosedConnectionsDoNotFailRequests(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	client := openAsOnWindows(t, server.URL(), "")
	fillPool(t, client)

	server.Restart(t)
	if count, err := client.Incr(t.Context(), "count").Result(); count != 1 || err != nil {
		t.Errorf("after a restart, the first INCR returned %d, %v; want 1", count, err)
	}
}

// afterHello is a hook that calls a function in the middle of a connection's setup.
type afterHello struct {
	clusterSlotsHook // supplies the remaining hook methods, which do nothing
	do               func()
}

func (h afterHello) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		switch command.Name() {
		case "hello":
			defer h.do()
		case "echo": // simulates a command that times out
			return os.ErrDeadlineExceeded
		}
		return next(ctx, command)
	}
}

func TestPrecheck_FailedSetupDoesNotRunPipelineTwice(t *testing.T) {
	t.Parallel()
	_, bus, _ := net.SplitHostPort(redistest.FreeAddr(t))
	server := redistest.Start(t, "--cluster-enabled", "yes", "--cluster-port", bus, "--cluster-announce-ip", "127.0.0.1")
	admin := server.Client(t)
	must(t, admin.ClusterAddSlotsRange(t.Context(), 0, 16383).Err())
	testkit.Eventually(t, "the cluster is up", func() bool { return admin.Exists(t.Context(), "count").Err() == nil })

	client := openAsOnWindows(t, server.URL()+"?client_name=test", "cluster") // the name adds a step to the setup
	must(t, incrementInPipeline(t, client).Err())
	node, err := client.(*redis.ClusterClient).MasterForKey(t.Context(), "count") //nolint:errcheck // a panic fails the test
	must(t, err)

	// The first timeout invalidates the idle connections. The second disrupts the setup of the next connection.
	timeOut := func() { node.Echo(t.Context(), "") }
	node.AddHook(afterHello{do: sync.OnceFunc(timeOut)})
	timeOut()

	must(t, incrementInPipeline(t, client).Err())
	if count := admin.Get(t.Context(), "count").Val(); count != "2" {
		t.Errorf("after two INCRs, the count is %s, want 2", count)
	}
}
