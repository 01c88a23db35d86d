package lockbench

import (
	"fmt"
	"testing"
	"time"
)

// TestHistoryCost compares keeping the history in memory with keeping it in the store. History writes lag by up to a
// second, so each turn starts with an unmeasured warm-up.
func TestHistoryCost(t *testing.T) {
	steady := func(s service) result {
		s.measure(t, ownLocks, 1200*time.Millisecond)
		return s.measure(t, ownLocks, 3*time.Second)
	}
	fmt.Print("\n| History in the store, against memory | Pairs/s | CPU time |\n| --- | --: | --: |\n")
	for _, c := range []struct {
		name  string
		store lockStore
	}{{"local file", localStore()}, {"Redis", startRedis(t)}, {"PostgreSQL", startPostgres(t)}} {
		pair := connectAll(t, []contender{c.store.behind(c.name), c.store.behind(c.name, "GATEWAY_AUDIT_HISTORY=store")}, layout{gateways: 1})
		var rates, costs []float64
		for range 5 {
			without, with := steady(pair[0]), steady(pair[1])
			rates = append(rates, with.rate/without.rate)
			costs = append(costs, (with.gatewayCPU+with.storeCPU)/(without.gatewayCPU+without.storeCPU))
		}
		fmt.Printf("| %s | × %.2f | × %.2f |\n", c.name, percentile(rates, 50), percentile(costs, 50))
	}
}
