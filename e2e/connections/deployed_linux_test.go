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
	// faultDelay is the time from the first acquire to the fault. The first renewals come a moment later, partly before the
	// load balancer has noticed anything.
	faultDelay = 8 * time.Second

	deployedTTL = 30

	// impatientHolders is how many holders give up after one failed renewal, as the SDKs of Volcano do. Half of their
	// renewals reach each gateway.
	impatientHolders = 6
)

// deployedScene is a fault of whole gateways. All clients play it together, and each has to keep its lock.
type deployedScene struct {
	name     string
	balancer recipe
	inject   func(*deployment) // may last until the fault is over
}

var deployedScenes = []deployedScene{
	{"cut-off-refused", ofTheManual, refuseLink},
	{"cut-off-dropped", ofTheManual, dropLink},
	{"cut-off-refused-one-backend", oneBackend, refuseLink},
	{"cut-off-dropped-one-backend", oneBackend, dropLink},
	{"all-cut-off-briefly", ofTheManual, refuseAllLinksBriefly},
	{"only-gateway-restarts-during-download", noBalancer, restartDuringDownload},
}

func refuseLink(d *deployment) { d.gateways[0].link.Stop() }

func dropLink(d *deployment) {
	silent := listenLocally(d.t) // the system accepts connections, but nothing reads from them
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

// playDeployed plays the matching scenes side by side, and returns their number.
func playDeployed(t *testing.T, selected *regexp.Regexp, programs func() []program) (played int) {
	var plays sync.WaitGroup
	defer plays.Wait()

	for _, s := range deployedScenes {
		if !selected.MatchString("connections/" + s.name + "/") {
			continue
		}

		played++
		all := programs()
		playBeside(t, &plays, s.name, func(t *testing.T, onHolding func()) { s.play(t, all, onHolding) })
	}
	return played
}

// playBeside starts a subtest, and returns when that has called onStarted. If all scenes started at once, their workers would
// miss their deadlines.
func playBeside(t *testing.T, plays *sync.WaitGroup, name string, play func(t *testing.T, onStarted func())) {
	started := make(chan struct{})
	onStarted := sync.OnceFunc(func() { close(started) })
	plays.Go(func() {
		defer onStarted()
		t.Run(name, func(t *testing.T) { play(t, onStarted) })
	})
	<-started
}

func gatewayOf(programs []program) string {
	return programs[slices.IndexFunc(programs, func(p program) bool { return p.client == gatewayRun })].gateway
}

func (s deployedScene) play(t *testing.T, programs []program, onHolding func()) {
	d := deploy(t, gatewayOf(programs), s.balancer)
	if s.balancer != noBalancer {
		d.wantNoRepeatAtTheAPI()
	}

	// The workers use the network only for its name server and its log.
	n := newNetwork(t, scene{withoutTLS: true}, d.url)
	n.environ = append(n.environ, "LOCKS_URL="+d.url)
	began := time.Now()
	workers := d.hold(programs, scene{ttl: deployedTTL}, n)
	end := time.Now().Add(seconds(deployedTTL + 3))
	onHolding()

	var impatient sync.WaitGroup
	defer impatient.Wait()
	if s.balancer != oneBackend {
		for range impatientHolders {
			renew := d.holdImpatiently()
			impatient.Go(func() { renew(began.Add(faultDelay + 100*time.Millisecond)) })
		}
	}

	time.Sleep(time.Until(began.Add(faultDelay)))
	s.inject(d)
	time.Sleep(time.Until(end))
	d.wantKept(workers)
}

// holder is a worker that has got its lock.
type holder struct {
	*worker
	fencingToken int64
}

// hold lets each program acquire a lock.
func (d *deployment) hold(programs []program, s scene, n *network) (holders []holder) {
	for _, p := range programs {
		holders = append(holders, holder{worker: p.start(d.t, s, n, d.key)})
	}

	for i, h := range holders {
		h.await("holding")
		holders[i].fencingToken = d.read(h.lock).FencingToken
	}
	return holders
}

// wantKept checks that the holders still have their locks, and ends their work.
func (d *deployment) wantKept(holders []holder) {
	for i, h := range holders {
		if lock := d.read(h.lock); !lock.Held || lock.FencingToken != h.fencingToken {
			d.t.Errorf("the client %s has lost its lock, want it kept", clientNames[i])
		}
		h.proceed()
	}
}

// read reads a lock at the last gateway, which has its link again when a scene ends.
func (d *deployment) read(key string) locks.Lock {
	scheme, _, _ := strings.Cut(d.url, "://")
	client := locks.New(scheme+"://"+d.gateways[len(d.gateways)-1].address, d.key)
	client.HTTPClient = d.client

	lock, err := client.Get(d.t.Context(), key)
	must(d.t, err)
	return lock
}

// holdImpatiently acquires a lock. The function that it returns renews it at a time, and again a third of the TTL later,
// without a Prefer header or a retry.
func (d *deployment) holdImpatiently() (renew func(first time.Time)) {
	path := "/locks/" + rand.Text() + "/lease"
	header := http.Header{"X-Volcano-Lock-Token": {uuid.NewString()}}
	succeeds := func(method string) bool {
		response, err := d.send(method, path, header)
		if err != nil {
			d.t.Errorf("the %s of a client that never retries got %v, want its lease", method, err)
			return false
		}

		_ = response.Body.Close()
		if !strings.HasPrefix(response.Status, "2") {
			d.t.Errorf("the %s of a client that never retries got %s, want its lease", method, response.Status)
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

// wantNoRepeatAtTheAPI checks that the balancer repeats only renewals, and no other PATCH that gets 503.
func (d *deployment) wantNoRepeatAtTheAPI() {
	paths := []string{"/orders", "/locksmiths", "/doors/locks/front/lease"}
	for _, path := range paths {
		response, err := d.send(http.MethodPatch, path, nil)
		must(d.t, err)
		must(d.t, response.Body.Close())
	}

	if got := d.patches.Load(); got != int64(len(paths)) {
		d.t.Errorf("a PATCH for each of %q has reached the API %d times in all, want each once", paths, got)
	}
}
