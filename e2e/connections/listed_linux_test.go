package connections

import (
	"context"
	"crypto/rand"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const (
	// listedTTL is the shortest TTL for which the manual guarantees that a holder survives the failure of a gateway.
	listedTTL = 15

	// listedFaultTime is how long the holders work after the fault. It covers two TTLs, and the 28 seconds that a waiter
	// needs to leave a silent gateway.
	listedFaultTime = 33 * time.Second
)

// listedFault is a failure of the first of two gateways that the workers list, with no load balancer.
type listedFault struct {
	name   string
	inject func(*listedDeployment)
	repair func(*listedDeployment) // lets the gateway apply the requests that it still has; nil if it's gone
}

var listedFaults = []listedFault{
	{name: "killed", inject: signalFirst(syscall.SIGKILL)},
	{name: "shut-down", inject: signalFirst(syscall.SIGTERM)},
	{name: "frozen", inject: signalFirst(syscall.SIGSTOP), repair: signalFirst(syscall.SIGCONT)},
	{name: "dropping", inject: func(d *listedDeployment) { d.wire.drop(d.t) }},
	{
		name:   "cut-off",
		inject: func(d *listedDeployment) { dropLink(d.deployment) },
		repair: func(d *listedDeployment) { d.gateways[0].link.MoveTo(d.store) },
	},
}

func signalFirst(signal syscall.Signal) func(*listedDeployment) {
	return func(d *listedDeployment) { d.gateways[0].process.Signal(signal) }
}

// runListed runs the matching scenarios concurrently and returns how many it ran.
func runListed(t *testing.T, selected *regexp.Regexp, programs func() []program) (ran int) {
	var subtests sync.WaitGroup
	defer subtests.Wait()

	for _, store := range []string{"redis", "postgres"} {
		for _, fault := range listedFaults {
			name := "listed-" + store + "-" + fault.name
			var chosen []program
			for i, client := range clientNames {
				if selected.MatchString("connections/" + name + "/" + client) {
					chosen = append(chosen, programs()[i])
				}
			}
			if len(chosen) == 0 {
				continue
			}

			ran++
			startSubtest(t, &subtests, name, func(t *testing.T, onStarted func()) {
				deployListed(t, gatewayOf(programs()), store, fault).runScenario(fault, chosen, onStarted)
			})
		}
	}
	return ran
}

// listedDeployment is two gateways whose workers have both addresses.
type listedDeployment struct {
	*deployment
	wire    *wire         // the way to the first gateway; nil unless its packets will be dropped
	healthy *locks.Client // calls only the second gateway
}

func deployListed(t *testing.T, binary, store string, fault listedFault) *listedDeployment {
	d := &listedDeployment{}
	if store == "postgres" {
		server := pgtest.Start(t)
		d.deployment = newDeploymentOn(t, server.Addr, func(link *redistest.Proxy) string { return server.URLAt(link.Addr) })
	} else {
		d.deployment = newDeployment(t)
	}

	for range 2 {
		d.addGateway(binary, "").start(t)
	}
	first, second := d.gateways[0].address, d.gateways[1].address
	if fault.name == "dropping" {
		d.wire = startWire(t, first)
		first = d.wire.listener.Addr().String()
	}

	d.url = "http://" + first + ", http://" + second + "/"
	d.healthy = locks.New("http://"+second, d.key)
	return d
}

func (d *listedDeployment) runScenario(fault listedFault, programs []program, onStarted func()) {
	var teams []*team
	for _, p := range programs {
		teams = append(teams, d.startTeam(p))
	}
	onStarted()

	fault.inject(d)
	end := time.Now().Add(listedFaultTime)
	for _, team := range teams {
		team.job.proceed() // before its next renewal, so that the report goes to the failed gateway
	}
	for _, team := range teams {
		team.wantJobRecorded()
		team.lateJob = team.start(team.job.lock, "job")
		team.latecomer = team.start(rand.Text(), "")
		team.latecomer.proceed()
	}

	time.Sleep(time.Until(end))
	for _, team := range teams {
		team.wantHandover()
		team.wantJobSkipped()
		team.latecomer.await("holding")
		team.wantSuccess("latecomer", team.latecomer)
	}

	if fault.repair != nil {
		fault.repair(d)
		testkit.Eventually(d.t, "the first gateway works again", func() bool {
			_, err := locks.New("http://"+d.gateways[0].address, d.key).Get(d.t.Context(), "any")
			return err == nil
		})
		time.Sleep(2 * time.Second) // no event shows that the gateway has worked off its old requests
	}
	for _, team := range teams {
		team.wantNothingChanged()
	}
}

// team is the workers of one client. A holder, a waiter and a rival want the same lock, in that order. A job runs when
// the fault begins, and a second worker starts the same job afterward. A latecomer briefly takes a free lock during the
// fault.
type team struct {
	*listedDeployment
	name    string
	program program
	network *network // only for the workers' environment and log

	holder, waiter, job, lateJob, latecomer *worker

	token int64      // fencing token of the lock's latest holder
	rival chan int64 // receives the rival's fencing token once it has the lock
	mark  locks.Lock
}

func (d *listedDeployment) startTeam(p program) *team {
	m := &team{listedDeployment: d, name: p.name(), program: p, rival: make(chan int64, 1)}
	m.network = newNetwork(d.t, scenario{withoutTLS: true}, "http://"+d.gateways[1].address)
	m.network.environ = append(m.network.environ, "LOCKS_URL="+d.url)

	m.holder = m.start(rand.Text(), "")
	m.job = m.start(rand.Text(), "job")
	m.holder.await("holding")
	m.job.await("holding")
	m.token = m.get(m.holder.lock).FencingToken

	m.waiter = m.start(m.holder.lock, "")
	m.untilWaiting(1)
	go m.waitAsRival(d.t.Context())
	m.untilWaiting(2)
	return m
}

func (m *team) start(lock, variant string) *worker {
	return m.program.start(m.t, scenario{ttl: listedTTL, wait: 600, lock: lock, variant: variant}, m.network, m.key)
}

func (m *team) get(key string) locks.Lock {
	lock, err := m.healthy.Get(m.t.Context(), key)
	must(m.t, err)
	return lock
}

func (m *team) untilWaiting(count int) {
	testkit.Eventually(m.t, m.name+": the next waiter is in the queue", func() bool { return m.get(m.holder.lock).Waiting == count })
}

// waitAsRival waits at the healthy gateway, so it takes the lock as soon as the holder loses it or the waiter its place.
func (m *team) waitAsRival(ctx context.Context) {
	if lease, err := m.healthy.AcquireDetached(ctx, m.holder.lock, locks.TTL(time.Hour), locks.Holder("rival")); err == nil {
		m.rival <- lease.FencingToken
	}
}

func (m *team) wantSuccess(role string, w *worker) {
	m.t.Helper()
	select {
	case <-w.exited:
		if w.err != nil {
			m.t.Errorf("%s: the %s exited with %v, want success", m.name, role, w.err)
		}
	case <-time.After(maxWait):
		m.t.Fatalf("%s: the %s is still running after %v, want it to exit", m.name, role, maxWait)
	}
}

func (m *team) wantJobRecorded() {
	m.wantSuccess("job", m.job)
	if m.mark = m.get(m.job.lock + ".done"); !m.mark.Held {
		m.t.Errorf("%s: the job has no mark, want its success recorded", m.name)
	}
}

func (m *team) wantJobSkipped() {
	m.lateJob.await("") // the end of its output, without "holding"
	m.wantSuccess("job's second worker", m.lateJob)
}

// wantHandover checks that the holder still has the lock, and that it then goes to the waiter and the rival in turn.
func (m *team) wantHandover() {
	if lock := m.get(m.holder.lock); lock.FencingToken != m.token {
		m.t.Fatalf("%s: the lock is %+v, want the holder to keep it with the token %d", m.name, lock, m.token)
	}
	m.waiter.wantSilence()
	m.holder.wantSilence()
	m.holder.proceed()
	m.wantSuccess("holder", m.holder)

	var next locks.Lock
	testkit.Eventually(m.t, m.name+": the lock has a new holder", func() bool {
		next = m.get(m.holder.lock)
		return next.FencingToken > m.token && next.Holder != "next in line"
	})
	if next.Holder == "rival" {
		m.t.Fatalf("%s: the lock went to the rival, want the waiter to keep its place", m.name)
	}

	m.waiter.await("holding")
	if len(m.rival) > 0 {
		m.t.Errorf("%s: the waiter and the rival both have the lock, want one owner", m.name)
	}
	m.waiter.proceed()
	m.wantSuccess("waiter", m.waiter)

	if m.token = testkit.Receive(m.t, m.rival, "the rival to get the lock"); m.token <= next.FencingToken {
		m.t.Errorf("%s: the rival got the token %d, want more than the waiter's %d", m.name, m.token, next.FencingToken)
	}
}

// wantNothingChanged checks that the failed gateway's late requests neither recorded the job again nor took a lock.
func (m *team) wantNothingChanged() {
	if mark := m.get(m.mark.Key); mark != m.mark {
		m.t.Errorf("%s: the job's mark changed from %+v to %+v, want one record of its success", m.name, m.mark, mark)
	}
	if lock := m.get(m.holder.lock); lock.FencingToken != m.token {
		m.t.Errorf("%s: the lock is %+v, want the rival to keep it with the token %d", m.name, lock, m.token)
	}

	if lock := m.get(m.latecomer.lock); lock.Held {
		m.t.Errorf("%s: the lock that the latecomer released is %+v, want it free", m.name, lock)
	}

	isChange := func(event string) bool {
		return strings.Contains(event, "changed to the gateway "+m.gateways[1].address)
	}
	m.network.mu.Lock()
	defer m.network.mu.Unlock()
	if !slices.ContainsFunc(m.network.events, isChange) {
		m.t.Errorf("%s: no worker logged its change to the gateway %s", m.name, m.gateways[1].address)
	}
}
