package lockbench

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

const (
	inAppRounds = 5
	inAppTurn   = time.Second

	// historyLag is how long the audit history and the usage can take to reach Redis. Their cost belongs to the turn.
	historyLag = 1100 * time.Millisecond
)

// appCost is the result of one turn. Times are in seconds per pair.
type appCost struct{ rate, app, redis float64 }

// TestInApp compares the ways in which a Go app can take a lock. All of them run in this process and share one Redis.
func TestInApp(t *testing.T) {
	server := redistest.Start(t)
	redisPID, err := strconv.Atoi(server.Client(t).InfoMap(t.Context(), "server").Item("Server", "process_id"))
	must(t, err)

	inMemory, overLoopback := startApp(t, server.URL())
	services := []service{
		{name: "the Go client over loopback", try: lockWith(overLoopback)},
		{name: "`g.Locks`", try: lockWith(inMemory)},
		{name: "redsync", try: lockWithRedsync(t, server.Addr)},
	}
	for i := range services {
		services[i].stores = []int{redisPID}
	}

	for _, callers := range []int{clients, 1} {
		t.Run(strconv.Itoa(callers), func(t *testing.T) { printAppTable(t, services, callers) })
	}
}

// startApp serves a protected Fiber app with the default settings, and returns two clients for the same project.
func startApp(t *testing.T, redisURL string) (inMemory, overLoopback *locks.Client) {
	secret, project, policy := rand.Text()+rand.Text(), uuid.New(), filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(policy, []byte("default: {locks_per_minute: 1000000000}"), 0o600))
	g, err := gateway.New(gateway.Config{
		Store: redisstore.At(redisstore.Config{URL: redisURL}), Secret: secret, PolicyFile: policy,
		Env:    []string{"GATEWAY_AUDIT_LOG=" + filepath.Join(t.TempDir(), "audit.log")},
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
	})
	must(t, err)

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	g.Protect(app)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	testkit.ServeApp(t, app, listener)

	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, Permissions: []string{"*"}})
	must(t, err)
	return g.Locks(project), locks.New("http://"+listener.Addr().String(), key)
}

func lockWith(client *locks.Client) lockFunc {
	return func(_ int, key string) (func() error, error) {
		lease, err := client.Acquire(context.Background(), key)
		return func() error { return lease.Release(context.Background()) }, err
	}
}

func lockWithRedsync(t *testing.T, addr string) lockFunc {
	client := redis.NewClient(&redis.Options{Addr: addr, PoolSize: clients})
	t.Cleanup(func() { must(t, client.Close()) })
	mutexes := redsync.New(goredis.NewPool(client))

	return func(_ int, key string) (func() error, error) {
		mutex := mutexes.NewMutex(key)
		unlock := func() error {
			_, err := mutex.Unlock()
			return err
		}
		return unlock, mutex.Lock()
	}
}

// printAppTable prints the medians. Each service's CPU time is compared with the first one's in the same round.
func printAppTable(t *testing.T, services []service, callers int) {
	for _, s := range services {
		s.measureInApp(t, callers) // opens connections
	}
	turns := make([][]appCost, len(services))
	for range inAppRounds {
		for _, i := range mathrand.Perm(len(services)) {
			turns[i] = append(turns[i], services[i].measureInApp(t, callers))
		}
	}

	fmt.Printf("\n| Callers: %d | Pairs/s | CPU, app | CPU, Redis | CPU, total | × loopback |\n| --- | --: | --: | --: | --: | --: |\n", callers)
	for i, s := range services {
		var rates, inApp, inRedis, totals, ratios []float64
		for round, c := range turns[i] {
			base := turns[0][round]
			rates = append(rates, c.rate)
			inApp = append(inApp, c.app*1e6)
			inRedis = append(inRedis, c.redis*1e6)
			totals = append(totals, (c.app+c.redis)*1e6)
			ratios = append(ratios, (c.app+c.redis)/(base.app+base.redis))
		}
		fmt.Printf("| %s | %.0f | %.0f µs | %.0f µs | %.0f µs | %.2f |\n", s.name,
			percentile(rates, 50), percentile(inApp, 50), percentile(inRedis, 50), percentile(totals, 50), percentile(ratios, 50))
	}
}

// measureInApp has the callers acquire and release separate locks for one turn.
func (s service) measureInApp(t *testing.T, callers int) appCost {
	var pairs atomic.Int64
	store := cpuSeconds(t, s.stores) // first, because it takes CPU time itself
	app, start := ownCPUSeconds(t), time.Now()
	s.eachClient(t, func(client int) error {
		for n := 0; client < callers && time.Since(start) < inAppTurn; n++ {
			unlock, err := ownLocks(s, client, n)
			if err != nil {
				return err
			}
			if err := unlock(); err != nil {
				return err
			}
			pairs.Add(1)
		}
		return nil
	})

	took, count := time.Since(start), float64(pairs.Load())
	time.Sleep(historyLag)
	return appCost{rate: count / took.Seconds(), app: (ownCPUSeconds(t) - app) / count, redis: (cpuSeconds(t, s.stores) - store) / count}
}

// ownCPUSeconds returns the CPU time of this process. Unlike cpuSeconds, it leaves out the children, such as Redis.
func ownCPUSeconds(t *testing.T) float64 {
	var usage syscall.Rusage
	must(t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}
