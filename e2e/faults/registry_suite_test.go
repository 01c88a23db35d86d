package faults

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/revocations"
	"github.com/project-locks/gateway/internal/testkit"
)

// The times that docs/guarantees.md promises: for a revocation to hold, and for status to be well after a repair.
const (
	revocationTime = 10 * time.Second
	repairTime     = time.Minute
)

var managerProject = uuid.MustParse("00000000-0000-4000-8000-00000000000a")

// registrySetup is a place for the registry, the locks and the receipts, and the faults that it can have.
type registrySetup struct {
	name   string
	start  func(*testing.T, *deployment, *registryServers)
	adopts bool // see registryRound
	faults []registryFault
}

// registryFault is something that goes wrong until an operator repairs it. Each gets servers and gateways of its own.
type registryFault struct {
	name   string
	inject func(*registryRound) (repair func()) // repair may be nil

	says       []string // titles that status has to show; only with revocations.Lacks may an ended key pass
	admitted   string   // the exception of docs/guarantees-revocations.md that lets ended keys pass unnoticed
	losesLocks bool     // true if the store may lose leases too
	readable   bool     // true if the list of changes and the bill may not fail once the fault has done its work
}

// runRegistrySetups starts the selected faults of the registry, one subtest for each setup.
func runRegistrySetups(t *testing.T, selected *regexp.Regexp) (total *registrySummary) {
	total = &registrySummary{setups: map[string]registryCounts{}}
	for i, s := range registrySetups {
		s.faults = slices.DeleteFunc(slices.Clone(s.faults), func(f registryFault) bool { return !selected.MatchString(s.name + "/" + f.name) })
		if len(s.faults) > 0 {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				s.run(t, rand.New(rand.NewPCG(*seed, uint64(len(setups)+i))), total) //nolint:gosec // an index
			})
		}
	}
	return total
}

// run injects every fault once, and goes on until the time is over.
func (s registrySetup) run(t *testing.T, random *rand.Rand, total *registrySummary) {
	runTrials(t, random, func() (trials []trial) {
		for _, i := range random.Perm(len(s.faults)) {
			trials = append(trials, s.trial(s.faults[i], total))
		}
		return trials
	})
}

func (s registrySetup) trial(f registryFault, total *registrySummary) trial {
	return trial{name: f.name, play: func(t *testing.T, random *rand.Rand) {
		r := s.deploy(t, random)
		r.play(f)
		total.add(s.name, r.judge(f))
	}}
}

func (s registrySetup) deploy(t *testing.T, random *rand.Rand) *registryRound {
	r := &registryRound{older: map[int]time.Duration{}, secrets: &secrets{shown: map[string][]byte{}}}
	r.adopts = s.adopts
	d := deploy(t, setup{start: func(t *testing.T, d *deployment) {
		d.settings["GATEWAY_REGISTRY_MANAGERS"] = managerProject.String()
		if quick() {
			d.settings["GATEWAY_STORE_TIMEOUT"] = "20s" // beside other tests, a healthy database may need more than the default
		}

		addToPolicy(t, d, registryPlans)
		if r.adopts {
			r.secrets.startAPI(t, d)
		}
		s.start(t, d, &r.servers)
		if *unprotected {
			d.settings["GATEWAY_AUDIT_HISTORY"] = "memory" // a receipt then never leaves its gateway
		}
	}}, true)

	// The faults that the registry shares with the locks need a round.
	r.round = newRound(t, d, random)
	t.Cleanup(r.http.CloseIdleConnections)

	r.seen.Limit = revocationTime
	if quick() {
		r.seen.Limit = r.longestPause()
	}
	return r
}

func addToPolicy(t *testing.T, d *deployment, text string) {
	path := d.settings["GATEWAY_POLICY_FILE"]
	policy, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, append(policy, text...), 0o600))
}

// play runs the clients through a fault and its repair.
func (r *registryRound) play(f registryFault) {
	if !r.grantsWithin(time.Minute) {
		r.t.Fatal("before the fault, a gateway grants no locks")
	}
	r.addFirstCustomers()

	r.withClients(func() {
		r.untilEnded(4)
		repair := f.inject(r)
		r.injected = r.now()
		r.outlastLimit()

		r.stopManager()
		if repair != nil {
			repair()
		}
		for _, title := range f.says {
			r.untilSaid(title)
		}

		if f.hasLoss() || f.admitted != "" {
			r.repeatAndAccept()
		}
		if r.adopts {
			r.betweenCalls(r.replayAll)
		}

		// A failed write is a problem for a minute, unless another one succeeds.
		for i := range r.gateways {
			r.manageUntilDecided(i, register(uuid.New()))
		}
		for end := time.Now().Add(max(repairTime, r.seen.Limit)); !r.isWell() && time.Now().Before(end); {
			time.Sleep(time.Second / 2)
		}
	})

	r.seen.Repaired = r.now()
	r.isWell()
	r.renewAll()
	r.untilAllRead()
}

func (f registryFault) hasLoss() bool { return slices.Contains(f.says, revocations.Lacks) }

// dropsRegistry reports whether the fault lets gateways run without a registry.
func (f registryFault) dropsRegistry() bool {
	return slices.Contains(f.says, notFollowed) || slices.Contains(f.says, unset)
}

// outlastLimit lets the fault last until its first revocations have to hold. The short run only waits until they do.
func (r *registryRound) outlastLimit() {
	if !quick() {
		time.Sleep(revocationTime + 3*time.Second)
		return
	}

	ended := r.endedSoFar()
	for i := range r.gateways {
		poll(r.t, "all ended keys are refused, or status fails", func() bool { return !r.probe(i, ended) || r.look(i).Warns(r.processOf(i)) })
	}
}

// untilSaid fails the test unless a gateway's status has shown a notice with these texts, or soon does.
func (r *registryRound) untilSaid(texts ...string) {
	said := testkit.Await(true, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return slices.ContainsFunc(r.seen.Looks, func(look revocations.Look) bool { return look.Says(texts...) })
	})
	if !said {
		r.t.Errorf("no gateway's status has said %q", texts)
	}
}

// judge fails the test if the clients saw a violation that the guarantees don't admit.
func (r *registryRound) judge(f registryFault) registryCounts {
	c := registryCounts{faults: 1, endings: len(r.ended), probes: r.probes, holders: len(r.keyHolders), readings: len(r.seen.Readings)}
	r.seen.HasLoss = f.hasLoss()
	if f.readable {
		r.seen.Readable = r.injected
	}

	excused := map[string]int{}
	for _, v := range r.seen.Check() {
		if excuse := r.excuse(f, v); excuse != "" {
			excused[excuse]++
			c.excused++
			continue
		}
		if c.violations++; c.violations <= maxReported {
			r.t.Error(v)
		}
	}

	late := slices.DeleteFunc(slices.Clone(r.seen.Passes), func(p revocations.Pass) bool { return !r.seen.IsLate(p) })
	c.latePasses = len(late)

	if r.adopts {
		for _, leak := range r.findLeaks() {
			c.violations++
			r.t.Error(leak)
		}
	}

	// A notice keeps the promise. But unless changes are lost, the keys have to be out once a server can be read again.
	late = slices.DeleteFunc(late, func(p revocations.Pass) bool { return p.Sent < r.injected+r.seen.Limit })
	if len(late) > 0 && !f.hasLoss() && f.admitted == "" && !f.dropsRegistry() {
		c.violations++
		r.t.Errorf("the fault has lost nothing, but ended keys passed %d times, first: %+v", len(late), late[0])
	}

	r.t.Logf("%v; excused: %v", c, excused)
	if r.t.Failed() {
		seen, err := json.MarshalIndent(r.seen, "", " ")
		must(r.t, err)
		must(r.t, os.WriteFile(filepath.Join(r.evidence, f.name+".json"), seen, 0o600))
	}
	return c
}

// excuse returns the exception of docs/guarantees-revocations.md that allows a violation, or "".
func (r *registryRound) excuse(f registryFault, v revocations.Violation) string {
	switch {
	case v.Pass != nil:
		return f.admitted
	case v.Reading != nil && f.dropsRegistry():
		return "its gateway has no registry"
	case v.Reading != nil:
		return f.admitted
	case v.Refusal == nil:
		return ""
	}

	since, isOlder := r.older[v.Refusal.Gateway]

	// An unknown key that looks like a platform token gets 403.
	isKeyRefused := v.Refusal.Status == http.StatusUnauthorized || v.Refusal.Status == http.StatusForbidden
	switch {
	case isKeyRefused && isOlder && v.Refusal.Issued >= since:
		return "its gateway serves an older state"
	case !isKeyRefused && f.losesLocks:
		return "the store has lost the lease"
	}
	return ""
}

// registryCounts describes one or more faults of the registry.
type registryCounts struct {
	faults, endings, probes, holders int
	latePasses                       int // ended keys that passed after ten seconds, noticed or not
	readings                         int // of the list of changes and the bill
	violations, excused              int
}

func (c registryCounts) String() string {
	return fmt.Sprintf("%d ended keys, %d probes (%d passed late), %d holders, %d readings, %d violations (%d more excused)",
		c.endings, c.probes, c.latePasses, c.holders, c.readings, c.violations, c.excused)
}

// registrySummary adds up the faults of each setup.
type registrySummary struct {
	mu     sync.Mutex
	setups map[string]registryCounts
}

func (s *registrySummary) add(setup string, c registryCounts) {
	s.mu.Lock()
	defer s.mu.Unlock()

	sum := s.setups[setup]
	sum.faults += c.faults
	sum.endings += c.endings
	sum.probes += c.probes
	sum.holders += c.holders
	sum.readings += c.readings
	sum.latePasses += c.latePasses
	sum.violations += c.violations
	sum.excused += c.excused
	s.setups[setup] = sum
}

func (s *registrySummary) print() {
	for _, setup := range registrySetups {
		if c, ran := s.setups[setup.name]; ran {
			fmt.Printf("%-18s %3d faults, %v\n", setup.name, c.faults, c)
		}
	}
}
