package slots

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// These scenarios evaluate the algorithm only by what clients receive. A time without a unit is a multiple of the API's
// service time.

var seed = flag.Uint64("seed", 1, "seed of the simulated scenarios")

// crowd is a scenario in which clients send more requests than the API can serve.
type crowd struct {
	service   time.Duration
	patience  float64 // how long a client waits before it disconnects
	load      float64 // arrival rate as a multiple of the API's capacity
	addresses int

	varied   bool // whether each request's patience varies from 0.5 to 1.5 times the value above
	retries  int
	stops    bool
	longTail bool
}

func (c crowd) String() string {
	return fmt.Sprintf("service %v, patience %v, load %v, %d addresses", c.service, c.patience, c.load, c.addresses)
}

// run runs the scenario. It returns the simulation and the time at which the warm-up ends.
func (c crowd) run(t *testing.T, prompt bool) (s *simulation, from time.Duration) {
	t.Helper()
	s = &simulation{service: c.service, stops: c.stops, longTail: c.longTail, prompt: prompt}

	var send func(client, retries int)
	send = func(client, retries int) {
		patience := c.patience
		if c.varied {
			patience *= 0.5 + s.random.Float64()
		}
		s.send(client, patience, func(r *request) {
			if !r.served && retries > 0 {
				send(client, retries-1)
			}
		})
	}

	s.simulate(t, *seed, func() {
		from = s.times(10 * c.patience)
		if !prompt {
			from += 3 * time.Second
		}
		s.end = from + s.times(max(20*c.patience, 500))
		s.randomly(c.load*simulatedWorkers, func() { send(s.random.IntN(c.addresses), c.retries) })
	})
	return s, from
}

// wantDelivered checks that clients receive at least want percent of the API's capacity.
func (c crowd) wantDelivered(t *testing.T, want float64) {
	t.Helper()
	s, from := c.run(t, false)

	served := 0
	for _, r := range s.requests {
		if r.served && r.ended >= from && r.ended < s.end {
			served++
		}
	}

	capacity := simulatedWorkers * float64(s.end-from) / float64(s.service)
	got := 100 * float64(served) / capacity
	t.Logf("%.1f %%", got)
	if got < want {
		t.Errorf("seed %d: clients got %.1f %% of the API's capacity, want at least %v %%", *seed, got, want)
	}
}

// runGrid runs each combination of speed, load and address count that isChosen selects.
func runGrid(t *testing.T, isChosen func(crowd) bool) {
	t.Helper()
	speeds := []crowd{{service: 2 * time.Millisecond, patience: 100}}
	for _, service := range []time.Duration{100 * time.Millisecond, 10 * time.Second} {
		for _, patience := range []float64{3, 10, 100} {
			speeds = append(speeds, crowd{service: service, patience: patience})
		}
	}

	for _, c := range speeds {
		for _, c.load = range []float64{1.2, 2, 4} {
			for _, c.addresses = range []int{1, 50, 10_000} {
				if !isChosen(c) {
					continue
				}

				want := 90.0
				if c.patience == 3 || c.addresses == 50 {
					want = 85
				}
				t.Run(c.String(), func(t *testing.T) { c.wantDelivered(t, want) })
			}
		}
	}
}

// isQuick selects the combinations with few requests, plus the one that depends on the proxy checking the client's socket.
func isQuick(c crowd) bool {
	isFastest := c.service == 2*time.Millisecond && c.addresses == 10_000
	return c.load == 2 && (c.patience < 100 || isFastest)
}

func TestOverload_APIDeliversItsCapacity(t *testing.T) { runGrid(t, isQuick) }

func TestOverload_APIDeliversItsCapacityInLongScenarios(t *testing.T) {
	testkit.Long(t)
	runGrid(t, func(c crowd) bool { return !isQuick(c) })
}

func TestOverload_APIDeliversItsCapacityWithOtherWorkloads(t *testing.T) {
	for name, c := range map[string]struct {
		crowd
		want float64
	}{
		"varied patience":       {crowd{varied: true}, 90},
		"two retries":           {crowd{retries: 2}, 90},
		"two retries, slow API": {crowd{retries: 2, service: 10 * time.Second}, 90},
		"stops abandoned work":  {crowd{stops: true}, 90},
		"long-tailed service":   {crowd{longTail: true}, 85},
	} {
		c.patience = 10
		c.load = 2
		c.addresses = 10_000
		t.Run(name, func(t *testing.T) { c.wantDelivered(t, c.want) })
	}
}

// troublemaker is the address of the misbehaving client, whose requests are expected to fail.
const troublemaker = 1_000_000

// wantNoFailure checks that only the troublemaker's requests fail after the given time.
func (s *simulation) wantNoFailure(t *testing.T, from time.Duration) {
	t.Helper()
	sent, failed := 0, 0
	for _, r := range s.requests {
		if r.client == troublemaker || r.ended < from {
			continue
		}
		sent++
		if !r.served {
			failed++
		}
	}

	if failed > 0 || sent == 0 {
		t.Errorf("seed %d: %d of %d requests failed, want some requests and no failure", *seed, failed, sent)
	}
}

// withWorkers runs test twice: once with all workers sharing an address, and once with an address for each.
func withWorkers(t *testing.T, workers int, patience float64, test func(t *testing.T, start func(*simulation))) {
	t.Helper()
	for _, addresses := range []int{1, workers} {
		t.Run(fmt.Sprint(addresses, " addresses"), func(t *testing.T) {
			test(t, func(s *simulation) {
				for worker := range workers {
					s.loop(worker%addresses, patience)
				}
			})
		})
	}
}

func TestOverload_ImpatientClientDoesNotMakeWorkersFail(t *testing.T) {
	withWorkers(t, 20, 14, func(t *testing.T, startWorkers func(*simulation)) {
		s := &simulation{workers: 99}
		s.simulate(t, *seed, func() {
			s.end = s.times(650)
			startWorkers(s)
			s.randomly(5, func() { s.send(troublemaker, 0.1, nil) })
		})
		s.wantNoFailure(t, 0)
	})
}

func TestOverload_RecoversAfterAPIPause(t *testing.T) {
	withWorkers(t, 40, 30, func(t *testing.T, startWorkers func(*simulation)) {
		s := &simulation{}
		s.simulate(t, *seed, func() {
			s.end = s.times(1300)
			startWorkers(s)
			s.after(s.times(300), func() { s.pausedUntil = s.times(340) })
		})
		s.wantNoFailure(t, s.pausedUntil+s.times(350))
	})
}

func TestOverload_FloodDoesNotMakeQuietClientsFail(t *testing.T) {
	const patience = 6
	s := &simulation{}
	s.simulate(t, *seed, func() {
		s.end = s.times(600)
		s.randomly(3*simulatedWorkers, func() { s.send(troublemaker, patience, nil) })
		s.randomly(0.2*simulatedWorkers, func() { s.send(s.random.IntN(10_000), patience, nil) })
	})
	s.wantNoFailure(t, 0)
}

func TestOverload_OneClientCannotReorderOthers(t *testing.T) {
	// The troublemaker wastes slots both with and without a backlog of queued requests.
	for _, loops := range []int{1, 10} {
		withWorkers(t, 8, 1000, func(t *testing.T, startWorkers func(*simulation)) {
			s := &simulation{longTail: true, stops: true}
			s.simulate(t, *seed, func() {
				s.end = s.times(500)
				startWorkers(s)
				for range loops {
					s.loop(troublemaker, 1)
				}
			})

			others := slices.DeleteFunc(s.granted, func(r *request) bool { return r.client == troublemaker })
			if !slices.IsSortedFunc(others, func(a, b *request) int { return a.id - b.id }) {
				t.Errorf("seed %d: other clients got their slots out of order, although only one client lost requests", *seed)
			}
		})
	}
}

func TestOverload_OrderIsTheSameAtAnySpeed(t *testing.T) {
	order := func(service time.Duration) (ids []int) {
		s, _ := crowd{service: service, patience: 10, load: 2, addresses: 50}.run(t, true)
		for _, r := range s.granted {
			ids = append(ids, r.id)
		}
		return ids
	}

	if fast, slow := order(time.Second), order(1024*time.Second); !slices.Equal(fast, slow) {
		t.Errorf("seed %d: scaling all times by 1,024 changed which requests got slots, or their order", *seed)
	}
}
