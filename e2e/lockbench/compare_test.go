// Package lockbench benchmarks a built gateway's locks on each store and compares them with etcd. It's a separate module
// so that no other test has to download etcd. Run it on Linux with `make compare-locks`.
package lockbench

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var (
	binary  = flag.String("gateway", "../../gateway", "`path` of the gateway, built with make build")
	against = flag.String("against", "", "`path` of another gateway, to measure on Redis and PostgreSQL")
	rounds  = flag.Int("rounds", 15, "number of turns that each contender gets")
	turn    = flag.Duration("turn", 250*time.Millisecond, "length of a turn")
)

// layout describes how clients reach a store.
type layout struct {
	gateways int
	projects int           // 0 means one
	delay    time.Duration // added to each round trip to the store
}

// workload is what the clients do, and for how long.
type workload struct {
	work   work
	rounds int
	turn   time.Duration
}

// contender is a running lock service to be compared with the others.
type contender struct {
	name    string
	connect func(*testing.T, layout) service
}

func TestCompare(t *testing.T) {
	const unconfirmed = "GATEWAY_REDIS_MIN_REPLICAS=0"
	etcd, local, redis, postgres := startEtcd(t), localStore(), startRedis(t), startPostgres(t)
	confirmed := redis.behind("Redis, recovery and confirmation")
	shared := []contender{etcd, postgres.behind("PostgreSQL"), confirmed}
	paired := []contender{redis.behind("Redis, recovery", unconfirmed)}
	if *against != "" {
		paired = append(paired,
			redis.behindBinary("Redis, recovery, the other gateway", *against, unconfirmed),
			postgres.behindBinary("PostgreSQL, the other gateway", *against))
	}
	variants := slices.Concat(paired, []contender{redis.behind("Redis, no recovery", "GATEWAY_REDIS_RECOVERY=0", unconfirmed)})
	single := []contender{local.behind("local file")}
	own := workload{ownLocks, *rounds, *turn}
	contended := workload{oneLock, max(1, *rounds/3), *turn * 3} // a turn has to outlast the wait for the lock
	for _, c := range []struct {
		name, title string
		contenders  []contender
		layout      layout
		workload    workload
	}{
		{"one", "One gateway, one project", slices.Concat(shared, variants, single), layout{gateways: 1}, own},
		{"projects", "One gateway, a project for each client", slices.Concat(shared, variants, single), layout{gateways: 1, projects: clients}, own},
		{"three", "Three gateways, one project", slices.Concat(shared, variants), layout{gateways: 3}, own},
		{"contended", "Three gateways, all clients wait for one lock", slices.Concat(shared, paired), layout{gateways: 3}, contended},
		{"delay-1", "One gateway, 1 ms of delay to the store", shared, layout{gateways: 1, delay: time.Millisecond}, own},
		{"delay-3", "Three gateways, 1 ms of delay to the store", shared, layout{gateways: 3, delay: time.Millisecond}, own},
	} {
		t.Run(c.name, func(t *testing.T) { printTable(t, c.title, connectAll(t, c.contenders, c.layout), c.workload) })
	}
	t.Run("versions", func(t *testing.T) {
		if *against == "" {
			t.Skip("needs another gateway: use -against")
		}
		for name, s := range map[string]lockStore{"Redis": redis, "PostgreSQL": postgres, "local": local} {
			pair := []contender{s.behindBinary("the other gateway", *against), s.behind("this gateway")}
			t.Run(name, func(t *testing.T) {
				printTable(t, "Two versions, "+name, connectAll(t, pair, layout{gateways: 1}), own)
			})
		}
	})
	t.Run("leases", func(t *testing.T) {
		services, held := connectAll(t, slices.Concat(shared, single), layout{gateways: 1}), 0
		for _, thousands := range []int{10, 100} {
			for _, s := range services {
				s.hold(t, thousands*1000-held)
			}
			held = thousands * 1000
			printTable(t, fmt.Sprintf("One gateway, %d,000 other leases", thousands), services, own)
		}
	})
}

func connectAll(t *testing.T, contenders []contender, l layout) (services []service) {
	for _, c := range contenders {
		s := c.connect(t, l)
		s.name = c.name
		services = append(services, s)
	}
	return services
}

// printTable measures the services in many short turns, because a machine's speed varies within seconds. Each rate is
// compared with the first service's rate in the same round.
func printTable(t *testing.T, title string, services []service, w workload) {
	for _, s := range services {
		s.measure(t, w.work, *turn) // opens connections
	}
	results := make([][]result, len(services))
	for range w.rounds {
		for _, i := range rand.Perm(len(services)) { // each turn inherits background work from the one before
			results[i] = append(results[i], services[i].measure(t, w.work, w.turn))
		}
	}
	fmt.Printf("\n| %s | Pairs/s | × %s | Median | 99 %% | CPU, gateways | CPU, store |\n| --- | --: | --: | --: | --: | --: | --: |\n", title, services[0].name)
	for i, s := range services {
		printRow(s.name, results[i], results[0])
	}
	fmt.Println()
}

// printRow prints the median rate and ratio. Latency and CPU time are aggregated over all turns.
func printRow(name string, turns, base []result) {
	var rates, ratios, latencies []float64
	var gatewayCPU, storeCPU float64
	for i, r := range turns {
		rates, ratios, latencies = append(rates, r.rate), append(ratios, r.rate/base[i].rate), append(latencies, r.latencies...)
		gatewayCPU += r.gatewayCPU * float64(len(r.latencies))
		storeCPU += r.storeCPU * float64(len(r.latencies))
	}
	pairs := float64(len(latencies))
	fmt.Printf("| %s | %.0f | %.2f | %.1f ms | %.1f ms | %.0f µs | %.0f µs |\n", name, percentile(rates, 50), percentile(ratios, 50),
		percentile(latencies, 50)*1e3, percentile(latencies, 99)*1e3, gatewayCPU/pairs*1e6, storeCPU/pairs*1e6)
}

func percentile(values []float64, percent int) float64 {
	return slices.Sorted(slices.Values(values))[len(values)*percent/100]
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
