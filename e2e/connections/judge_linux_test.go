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
	only   = flag.String("scenes", "", "play the scenes whose connections/SCENE/CLIENT matches this regular expression")
	seed   = flag.Uint64("seed", 0, "seed that draws the scenes of the long test, and those of a hung API; 0 picks one")
	source = flag.String("clients", "../..", "checkout whose clients play the scenes")
)

const (
	drawnScenes = 5

	// longestStart is how long a worker may delay the next one. If all started at once, they would miss their deadlines.
	longestStart = 2 * time.Second

	// longestExit allows for a busy machine. A connection attempt that is left over would take four to six seconds.
	longestExit = 3 * time.Second
)

func TestConnections_DrawnScenes(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := newRandom(t)

	names := []string{"hung-api-.*"}
	for _, i := range random.Perm(len(scenes))[:drawnScenes] {
		names = append(names, scenes[i].name)
	}
	playAll(t, "/("+strings.Join(names, "|")+")/", drawHungScenes(random, drawnHungScenes))
}

func newRandom(t *testing.T) *rand.Rand {
	chosen := cmp.Or(*seed, uint64(rand.Uint32()))
	t.Logf("To draw these scenes again, pass -seed=%d", chosen)
	return rand.New(rand.NewPCG(chosen, 0))
}

func TestConnections_SelectedScenes(t *testing.T) {
	if *only == "" {
		t.Skip("make faults runs this test")
	}

	// Any other pattern may be meant for the faults of the stores.
	played := playAll(t, *only, drawHungScenes(newRandom(t), allHungScenes))
	if played == 0 && strings.Contains(*only, "connections/") {
		t.Errorf("no scene matches %q: the files scenes_, deployed_, hung_ and stalled_linux_test.go have their names", *only)
	}
}

// playAll plays the matching scenes side by side, and returns the number of plays.
func playAll(t *testing.T, pattern string, hung []hungScene) (played int) {
	selected, err := regexp.Compile(pattern)
	must(t, err)
	g := startGateway(t)
	programs := sync.OnceValue(func() []program { return buildPrograms(t) })

	var plays sync.WaitGroup
	defer plays.Wait() // also if a build fails the test
	for _, s := range scenes {
		for i, client := range clientNames {
			name := s.name + "/" + client
			if !selected.MatchString("connections/"+name) || !programs()[i].plays(s) {
				continue
			}

			played++
			starting, onHolding := context.WithTimeout(t.Context(), longestStart)
			plays.Go(func() {
				defer onHolding()
				t.Run(name, func(t *testing.T) { play(t, s, programs()[i], g, onHolding) })
			})
			<-starting.Done()
		}
	}

	plays.Wait() // the other scenes start whole gateways, which would delay these workers
	played += playDeployed(t, selected, programs)
	played += playStalled(t, selected, programs)
	return played + playHung(t, hung, selected, programs)
}

// startGateway starts a gateway whose store is in memory, because a busy disk can delay a renewal by seconds.
func startGateway(t *testing.T) *gatewaytest.Gateway {
	dir, err := os.MkdirTemp("/dev/shm", "gateway-connections-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	return gatewaytest.StartWith(t, gateway.Config{Store: boltstore.At(dir + "/locks.db")}, nil)
}

// play lets one client hold a lock during a scene, and judges the result.
func play(t *testing.T, s scene, p program, g *gatewaytest.Gateway, onHolding func()) {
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
		t.Fatalf("after %d seconds, the client has its lock: %v; want %v", s.work, isKept, wantKept)
	}
	if !isKept {
		w.await("lost")
		return
	}

	w.proceed()
	judgeExit(t, n, w)
	if read().Held {
		t.Error("the lock is still held after its release")
	}
}

// judgeExit checks that a worker whose work has ended releases its lock, and then exits at once.
func judgeExit(t *testing.T, n *network, w *worker) {
	select {
	case <-n.released:
	case <-time.After(maxWait):
		t.Fatalf("no release has reached the gateway %v after the end of the work", maxWait)
	}

	if w.client == node {
		n.setName(unknown) // Node can't cancel a lookup, and doesn't exit before it has ended
	}

	select {
	case <-w.exited:
		if w.err != nil {
			t.Errorf("the worker has ended with %v, want a success", w.err)
		}
	case <-time.After(longestExit):
		t.Errorf("the worker still runs %v after its release", longestExit)
	}
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
