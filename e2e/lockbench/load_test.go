package lockbench

import (
	"cmp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/procfs"
)

const clients = 64

// service grants locks to numbered clients.
type service struct {
	name             string
	try, wait        lockFunc
	gateways, stores []int // process ids
}

// lockFunc acquires a lock or returns an error, so a refusal never counts as a lock/unlock pair.
type lockFunc func(client int, key string) (unlock func() error, err error)

// work acquires the lock for a client's nth lock/unlock pair.
type work func(s service, client, n int) (unlock func() error, err error)

func ownLocks(s service, client, n int) (func() error, error) {
	return s.try(client, "job:"+strconv.Itoa(n%100*clients+client))
}

func oneLock(s service, client, _ int) (func() error, error) { return s.wait(client, "contended") }

// result is the outcome of one turn. Times are in seconds per lock/unlock pair.
type result struct {
	rate                 float64
	latencies            []float64
	gatewayCPU, storeCPU float64
}

// measure has all clients lock and unlock as fast as they can.
func (s service) measure(t *testing.T, w work, length time.Duration) result {
	latencies := make([][]float64, clients)
	gatewayCPU, storeCPU, start := cpuSeconds(t, s.gateways), cpuSeconds(t, s.stores), time.Now()
	s.eachClient(t, func(client int) error {
		for n := 0; time.Since(start) < length; n++ {
			sent := time.Now()
			unlock, err := w(s, client, n)
			if err != nil {
				return err
			}
			if err := unlock(); err != nil {
				return err
			}
			latencies[client] = append(latencies[client], time.Since(sent).Seconds())
		}
		return nil
	})
	took, all := time.Since(start), slices.Concat(latencies...)
	pairs := float64(len(all))
	return result{
		rate: pairs / took.Seconds(), latencies: all,
		gatewayCPU: (cpuSeconds(t, s.gateways) - gatewayCPU) / pairs, storeCPU: (cpuSeconds(t, s.stores) - storeCPU) / pairs,
	}
}

// hold acquires the given number of additional locks and never releases them.
func (s service) hold(t *testing.T, locks int) {
	s.eachClient(t, func(client int) (err error) {
		for i := client; i < locks && err == nil; i += clients {
			_, err = s.try(client, "job:"+uuid.NewString())
		}
		return err
	})
}

func (s service) eachClient(t *testing.T, do func(client int) error) {
	errs := make([]error, clients)
	var all sync.WaitGroup
	for client := range clients {
		all.Go(func() { errs[client] = do(client) })
	}
	all.Wait()
	if err := cmp.Or(errs...); err != nil {
		t.Fatalf("%s: %v", s.name, err)
	}
}

// cpuSeconds returns the CPU time of processes and their children, including those that have exited.
func cpuSeconds(t *testing.T, pids []int) (seconds float64) {
	const ticksPerSecond = 100
	all, err := procfs.AllProcs()
	must(t, err)
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && (slices.Contains(pids, stat.PID) || slices.Contains(pids, stat.PPID)) {
			seconds += stat.CPUTime() + float64(stat.CUTime+stat.CSTime)/ticksPerSecond
		}
	}
	return seconds
}
