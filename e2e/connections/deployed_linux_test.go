package connections

import (
	"crypto/rand"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	locks "github.com/project-locks/gateway/clients/go"
)

const (
	// faultDelay is the time from the first acquire to the fault. The first renewals follow shortly, some of them before
	// the load balancer notices the fault.
	faultDelay = 8 * time.Second

	deployedTTL = 30

	// noRetryHolders is the number of holders that give up after one failed renewal, as Volcano's SDKs do. Each gateway
	// receives half of their renewals.
	noRetryHolders = 6
)

// deployedScenario is a fault that affects real gateway processes. All clients run together, and each must keep its lock.
type deployedScenario struct {
	name     string
	balancer balancerConfig
	inject   func(*deployment) // may block until the fault is over
}

var deployedScenarios = []deployedScenario{
	{"cut-off-refused", documentedHAProxy, refuseLink},
	{"cut-off-dropped", documentedHAProxy, dropLink},
	{"cut-off-refused-one-backend", oneBackend, refuseLink},
	{"cut-off-dropped-one-backend", oneBackend, dropLink},
	{"all-cut-off-briefly", documentedHAProxy, refuseAllLinksBriefly},
	{"only-gateway-restarts-during-download", noBalancer, restartDuringDownload},
}

func refuseLink(d *deployment) { d.gateways[0].link.Stop() }

func dropLink(d *deployment) {
	silent := listenLocally(d.t) // the kernel accepts connections, but nothing reads from them
	d.gateways[0].link.MoveTo(silent.Addr().String())
}

func refuseAllLinksBriefly(d *deployment) {
	for _, g := range d.gateways {
		g.link.Stop()
	}
	time.Sleep(6 * time.Second)
	for _, g := range d.gateways {
		g.link.Resume(d.t)
	}
}

func restartDuringDownload(d *deployment) {
	download, err := d.send(http.MethodGet, "/download", nil)
	must(d.t, err)
	defer download.Body.Close() //nolint:errcheck // the shutdown has cut it off

	g := d.gateways[0]
	g.process.Signal(syscall.SIGTERM)
	if code := g.process.Wait(); code != 0 {
		d.t.Fatalf("the gateway shut down with exit code %d, want 0", code)
	}
	g.start(d.t)
}

// runDeployed runs the matching scenarios concurrently and returns how many it ran.
func runDeployed(t *testing.T, selected *regexp.Regexp, programs func() []program) (ran int) {
	var subtests sync.WaitGroup
	defer subtests.Wait()

	for _, s := range deployedScenarios {
		if !selected.MatchString("connections/" + s.name + "/") {
			continue
		}

		ran++
		all := programs()
		startSubtest(t, &subtests, s.name, func(t *testing.T, onHolding func()) { s.runScenario(t, all, onHolding) })
	}
	return ran
}

// startSubtest starts a concurrent subtest and returns once it calls onStarted. If all scenarios started together, their
// workers would miss their deadlines.
func startSubtest(t *testing.T, subtests *sync.WaitGroup, name string, test func(t *testing.T, onStarted func())) {
	started := make(chan struct{})
	onStarted := sync.OnceFunc(func() { close(started) })
	subtests.Go(func() {
		defer onStarted()
		t.Run(name, func(t *testing.T) { test(t, onStarted) })
	})
	<-started
}

func gatewayOf(programs []program) string {
	return programs[slices.IndexFunc(programs, func(p program) bool { return p.client == gatewayRun })].gateway
}

func (s deployedScenario) runScenario(t *testing.T, programs []program, onHolding func()) {
	d := deploy(t, gatewayOf(programs), s.balancer)
	if s.balancer != noBalancer {
		d.wantNoAPIRetries()
	}

	// The workers use the network only for its name server and its log.
	n := newNetwork(t, scenario{withoutTLS: true}, d.url)
	n.environ = append(n.environ, "LOCKS_URL="+d.url)
	began := time.Now()
	workers := d.hold(programs, scenario{ttl: deployedTTL}, n)
	end := time.Now().Add(seconds(deployedTTL + 3))
	onHolding()

	var renewals sync.WaitGroup
	defer renewals.Wait()
	if s.balancer != oneBackend {
		for range noRetryHolders {
			renew := d.holdWithoutRetries()
			renewals.Go(func() { renew(began.Add(faultDelay + 100*time.Millisecond)) })
		}
	}

	time.Sleep(time.Until(began.Add(faultDelay)))
	s.inject(d)
	time.Sleep(time.Until(end))
	d.wantKept(workers)
}

// holder is a worker that has acquired its lock.
type holder struct {
	*worker
	fencingToken int64
}

// hold starts each program and waits until it holds a lock.
func (d *deployment) hold(programs []program, s scenario, n *network) (holders []holder) {
	for _, p := range programs {
		holders = append(holders, holder{worker: p.start(d.t, s, n, d.key)})
	}

	for i, h := range holders {
		h.await("holding")
		holders[i].fencingToken = d.read(h.lock).FencingToken
	}
	return holders
}

// wantKept checks that the holders still hold their locks, then tells them to finish.
func (d *deployment) wantKept(holders []holder) {
	for i, h := range holders {
		if lock := d.read(h.lock); !lock.Held || lock.FencingToken != h.fencingToken {
			d.t.Errorf("the %s client lost its lock, want it kept", clientNames[i])
		}
		h.proceed()
	}
}

// read reads a lock through the last gateway, which can always reach Redis by the end of a scenario.
func (d *deployment) read(key string) locks.Lock {
	scheme, _, _ := strings.Cut(d.url, "://")
	client := locks.New(scheme+"://"+d.gateways[len(d.gateways)-1].address, d.key)
	client.HTTPClient = d.client

	lock, err := client.Get(d.t.Context(), key)
	must(d.t, err)
	return lock
}

// holdWithoutRetries acquires a lock. The returned function renews it at the given time and again a third of the TTL later,
// with no Prefer header and no retries.
func (d *deployment) holdWithoutRetries() (renew func(first time.Time)) {
	path := "/locks/" + rand.Text() + "/lease"
	header := http.Header{"X-Volcano-Lock-Token": {uuid.NewString()}}
	succeeds := func(method string) bool {
		response, err := d.send(method, path, header)
		if err != nil {
			d.t.Errorf("%s from a client that never retries: got error %v, want a lease", method, err)
			return false
		}

		_ = response.Body.Close()
		if !strings.HasPrefix(response.Status, "2") {
			d.t.Errorf("%s from a client that never retries: got status %s, want a lease", method, response.Status)
			return false
		}
		return true
	}

	isHeld := succeeds(http.MethodPost)
	return func(first time.Time) {
		for _, at := range []time.Time{first, first.Add(seconds(deployedTTL) / 3)} {
			time.Sleep(time.Until(at))
			isHeld = isHeld && succeeds(http.MethodPatch)
		}
	}
}

// wantNoAPIRetries checks that the balancer doesn't retry a PATCH to the API after a 503. It may retry only renewals.
func (d *deployment) wantNoAPIRetries() {
	paths := []string{"/orders", "/locksmiths", "/doors/locks/front/lease"}
	for _, path := range paths {
		response, err := d.send(http.MethodPatch, path, nil)
		must(d.t, err)
		must(d.t, response.Body.Close())
	}

	if got := d.patches.Load(); got != int64(len(paths)) {
		d.t.Errorf("one PATCH to each of %q: the API received %d requests, want one per path", paths, got)
	}
}
