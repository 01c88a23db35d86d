package connections

import (
	"cmp"
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

var (
	only   = flag.String("scenarios", "", "run the scenarios whose connections/SCENARIO/CLIENT name matches this regular expression")
	seed   = flag.Uint64("seed", 0, "seed for choosing the long test's scenarios and the hung API scenarios; 0 picks one")
	source = flag.String("clients", "../..", "checkout that provides the clients under test")
)

const (
	randomScenarioCount = 5

	// maxStartDelay is how long one worker's startup may delay the next. If all started together, they would miss their deadlines.
	maxStartDelay = 2 * time.Second

	// maxExitDelay allows for a busy machine. A leftover connection attempt would delay the exit by four to six seconds.
	maxExitDelay = 3 * time.Second
)

func TestConnections_RandomScenarios(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := newRandom(t)

	names := []string{"hung-api-.*"}
	for _, i := range random.Perm(len(scenarios))[:randomScenarioCount] {
		names = append(names, scenarios[i].name)
	}
	runMatching(t, "/("+strings.Join(names, "|")+")/", randomHungScenarios(random, longTestHungCount))
}

func newRandom(t *testing.T) *rand.Rand {
	chosen := cmp.Or(*seed, uint64(rand.Uint32()))
	t.Logf("To repeat these scenarios, pass -seed=%d", chosen)
	return rand.New(rand.NewPCG(chosen, 0))
}

func TestConnections_SelectedScenarios(t *testing.T) {
	if *only == "" {
		t.Skip("make faults runs this test")
	}

	// A pattern without "connections/" may be meant for the store faults, so it doesn't have to match here.
	ran := runMatching(t, *only, randomHungScenarios(newRandom(t), faultSuiteHungCount))
	if ran == 0 && strings.Contains(*only, "connections/") {
		t.Errorf("no scenario matches %q: see scenarios_, deployed_, listed_, hung_ and stalled_linux_test.go for the names", *only)
	}
}

// runMatching runs the matching scenarios and returns the number of subtests it ran.
func runMatching(t *testing.T, pattern string, hung []hungScenario) (ran int) {
	selected, err := regexp.Compile(pattern)
	must(t, err)
	g := startGateway(t)
	programs := sync.OnceValue(func() []program { return buildPrograms(t) })

	var runs sync.WaitGroup
	defer runs.Wait() // even if a build fails the test
	for _, s := range scenarios {
		for i, client := range clientNames {
			name := s.name + "/" + client
			if !selected.MatchString("connections/"+name) || !programs()[i].takesPartIn(s) {
				continue
			}

			ran++
			starting, onHolding := context.WithTimeout(t.Context(), maxStartDelay)
			runs.Go(func() {
				defer onHolding()
				t.Run(name, func(t *testing.T) { runScenario(t, s, programs()[i], g, onHolding) })
			})
			<-starting.Done()
		}
	}

	runs.Wait() // the other scenarios start gateway processes, which would delay these workers
	ran += runDeployed(t, selected, programs)
	ran += runListed(t, selected, programs)
	ran += runStalled(t, selected, programs)
	return ran + runHung(t, hung, selected, programs)
}

// startGateway starts a gateway whose store is in memory, because a busy disk can delay a renewal by seconds.
func startGateway(t *testing.T) *gatewaytest.Gateway {
	dir, err := os.MkdirTemp("/dev/shm", "gateway-connections-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	return gatewaytest.StartWith(t, gateway.Config{Store: boltstore.At(dir + "/locks.db")}, nil)
}

// runScenario has one client hold a lock throughout a scenario, then checks the result.
func runScenario(t *testing.T, s scenario, p program, g *gatewaytest.Gateway, onHolding func()) {
	s.ttl = cmp.Or(s.ttl, 30)
	s.work = cmp.Or(s.work, s.ttl+3)
	n := newNetwork(t, s, g.URL)
	var once sync.Once
	begin := func(zero time.Time) { once.Do(func() { n.follow(s.states, zero) }) }
	if s.beforeStart {
		begin(time.Now())
	}

	w := p.start(t, s, n, g.Key)
	if s.variant == "kept" {
		w.await("connected")
		begin(time.Now())
		w.proceed()
	}

	// A client counts its lease from the start of its acquire, which can take seconds on a busy machine.
	w.await("holding")
	begin(n.firstLookupTime())

	read := func() locks.Lock {
		lock, err := locks.New(g.URL, g.Key).Get(t.Context(), w.lock)
		must(t, err)
		return lock
	}
	granted := read()
	onHolding()
	time.Sleep(seconds(s.work))
	isKept := granted.Held && read().FencingToken == granted.FencingToken

	if wantKept := s.lostBy&p.client == 0; isKept != wantKept {
		t.Fatalf("after %d seconds: client holds its lock = %v, want %v", s.work, isKept, wantKept)
	}
	if !isKept {
		w.await("lost")
		return
	}

	w.proceed()
	checkExit(t, n, w)
	if read().Held {
		t.Error("the lock is still held after its release")
	}
}

// checkExit checks that a worker that has finished its work releases its lock and exits promptly.
func checkExit(t *testing.T, n *network, w *worker) {
	select {
	case <-n.released:
	case <-time.After(maxWait):
		t.Fatalf("no release reached the gateway within %v after the work ended", maxWait)
	}

	if w.client == node {
		n.setName(unknown) // Node can't cancel a lookup, and won't exit while one is pending
	}

	select {
	case <-w.exited:
		if w.err != nil {
			t.Errorf("the worker exited with %v, want success", w.err)
		}
	case <-time.After(maxExitDelay):
		t.Errorf("the worker is still running %v after its release", maxExitDelay)
	}
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
