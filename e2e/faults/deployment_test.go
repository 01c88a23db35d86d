package faults

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

const (
	storeTimeout  = 2 * time.Second // the gateway's default
	recoveryPause = 3 * time.Second // also the default
	quota         = 60              // lock requests per minute for every project except the two below
)

// In a cluster, the main project is on the shard that fails, and the other project is on the next shard.
var (
	mainProject  = uuid.MustParse("00000000-0000-4000-8000-000000000004")
	otherProject = uuid.MustParse("00000000-0000-4000-8000-000000000001")
)

var beside = flag.String("beside", "", "absolute path of a gateway binary of another version, to run as one of the gateways")

// deployment is a running setup.
type deployment struct {
	confirmed bool              // as in setup
	protected bool              // false turns confirmation and recovery off
	settings  map[string]string // the gateways' environment
	stores    []string          // optional per-gateway store URLs
	isDistant bool              // true if gateways far from PostgreSQL contend for each project's row
	gateways  []*gateway
	artifacts string // directory for logs, histories and diagrams

	// Each setup uses only some of these fields.
	proxy    *redistest.Proxy // between gateways and store
	links    []*relay.Link    // the same, with adjustable latency
	address  *movingAddress   // the same, but resets old connections after a move
	redis    *shard
	postgres postgres
}

// deploy starts a store and its gateways, which run until the test ends.
func deploy(t *testing.T, s setup, protected bool) *deployment {
	policy := harness.WriteFile(t, "policy.yaml", fmt.Sprintf(
		"default: {locks_per_minute: %d}\nprojects: {%s: {locks_per_minute: 1000000}, %s: {locks_per_minute: 1000000}}\n",
		quota, mainProject, otherProject))
	d := &deployment{confirmed: s.confirmed, protected: protected, gateways: make([]*gateway, 3), artifacts: artifactDir(t)}
	d.settings = map[string]string{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_POLICY_FILE": policy}
	s.start(t, d)
	if d.redis != nil {
		d.protectRedis()
	}
	for i := range d.gateways {
		log, err := os.Create(filepath.Join(d.artifacts, fmt.Sprintf("gateway-%d.log", i)))
		must(t, err)
		g := &gateway{t: t, binary: harness.Binary(), address: redistest.FreeAddr(t), admin: redistest.FreeAddr(t), settings: d.settings, log: log}
		if d.stores != nil {
			g.settings = maps.Clone(d.settings)
			g.settings["GATEWAY_STORE"] = d.stores[i]
		}
		if i == 1 && *beside != "" {
			g.binary = *beside
		}
		g.start()
		t.Cleanup(g.close)
		d.gateways[i] = g
	}
	return d
}

// longestPause is how long the gateways have to resume granting locks once the store is available. They may have to find
// the new primary first. Redis can start two consecutive epochs: one for a restart and one for its replica.
func (d *deployment) longestPause() time.Duration {
	if quick() {
		return 90 * time.Second // other tests may stall a gateway or the store's disk for a long time
	}
	return 4*storeTimeout + 2*recoveryPause
}

// longestProbing is how long grantsWithin has to get a lock for each project from each gateway, one request at a time.
// Distant gateways contend for a busy project's row, so each of their requests may take a full timeout.
func (r *round) longestProbing() time.Duration {
	if !r.isDistant {
		return r.longestPause()
	}
	return r.longestPause() + time.Duration(len(r.gateways)*len(r.credentials))*storeTimeout
}

func startLocal(t *testing.T, d *deployment) {
	d.settings["GATEWAY_STORE"] = harness.BoltURL(t)
	d.gateways = d.gateways[:1]
}

// gateway is a gateway that keeps its addresses across restarts.
type gateway struct {
	t        *testing.T
	binary   string
	address  string
	admin    string // address of the admin listener
	settings map[string]string
	log      *os.File
	running  *harness.Process
	stopped  time.Time // when a fault last stopped the gateway

	process atomic.Pointer[process] // the latest process; clients may read it while a fault restarts the gateway
}

// process is one run of a gateway.
type process struct {
	name    string // the name that notices use
	started time.Time
}

// start runs the gateway with its settings. Its log goes to a file, because a run can take hours.
func (g *gateway) start() {
	settings := harness.Settings{"GATEWAY_ADDR": g.address, "GATEWAY_ADMIN_ADDR": g.admin}
	maps.Copy(settings, g.settings)
	cmd := harness.CommandOf(g.t, g.binary, settings, "serve")
	cmd.Stderr = g.log

	// Clients need the new name as soon as they can connect.
	g.running = harness.StartProcess(g.t, cmd)
	host, _ := os.Hostname()
	g.process.Store(&process{name: fmt.Sprint(host, "-", g.running.PID), started: time.Now()})
	g.running.UntilListening(g.address)
}

func (g *gateway) signal(signal syscall.Signal) {
	if g.running.HasExited() {
		g.t.Fatalf("the gateway exited unexpectedly: see %s", g.log.Name())
	}
	g.running.Signal(signal)
}

func (g *gateway) stop(signal syscall.Signal) {
	g.signal(signal)
	code := g.running.Wait()
	g.stopped = time.Now()
	if code != 0 && signal != syscall.SIGKILL {
		g.t.Errorf("the gateway shut down with exit code %d, want 0", code)
	}
}

func (g *gateway) close() {
	g.running.Wait() // already killed when the test ended
	must(g.t, g.log.Close())
	harness.WantNoCrash(g.t, harness.ReadFile(g.t, g.log.Name()))
}
