package faults

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
)

const maxReported = 5 // violations reported per round

// counts holds the statistics for one or more rounds.
type counts struct {
	faults, requests, unknown, leases int
	secondOwners, violations          int // only those that the fault doesn't excuse
	excusedOwners                     int
	endedWaits                        int           // waits canceled by a confirmed release
	unchecked                         int           // locks too complex for the linearizability check
	slowest                           time.Duration // from the end of a fault until all gateways grant locks
}

func (c counts) String() string {
	return fmt.Sprintf("%d requests (%d unknown), %d leases, %d canceled waits, %d violations, %d second owners (%d more excused), "+
		"%d locks too complex to check, granting resumed after %.1f s",
		c.requests, c.unknown, c.leases, c.endedWaits, c.violations, c.secondOwners, c.excusedOwners, c.unchecked, c.slowest.Seconds())
}

// count records a checker's finding and reports whether it's a product failure.
func (c *counts) count(kind history.Kind, excused []history.Kind) (isFailure bool) {
	switch {
	case kind == history.Unchecked:
		c.unchecked++
		return false
	case slices.Contains(excused, kind):
		if kind == history.SecondOwner {
			c.excusedOwners++
		}
		return false
	case kind == history.SecondOwner:
		c.secondOwners++
	}
	c.violations++
	return true
}

func TestCounts_UncheckedLockIsNotAFailure(t *testing.T) {
	var c counts
	if c.count(history.Unchecked, nil) || !c.count(history.StillTaken, nil) || c != (counts{unchecked: 1, violations: 1}) {
		t.Errorf("after an Unchecked and a StillTaken finding: got %v, want one unchecked lock and only StillTaken counted as a failure", c)
	}
}

// check fails the test if the history has violations that the fault doesn't excuse.
func (r *round) check(s setup, f fault) counts {
	c := counts{
		faults: 1, requests: len(r.history), leases: len(r.history.Where(history.Request.Granted)), slowest: r.resumed - r.ended,
		unknown:    len(r.history.Where(func(r history.Request) bool { return r.Outcome == history.Unknown })),
		endedWaits: len(r.history.Where(func(r history.Request) bool { return r.GivesUp && r.Decided() })),
	}
	h, timeline := r.history, r.timeline()
	for _, v := range slices.Concat(h.Check(), h.CheckReleases(), h.CheckRecovery(timeline), h.CheckTurns(timeline, r.longestTurn())) {
		if c.count(v.Kind, f.excuses(s)) && c.violations <= maxReported {
			r.report(f, v)
		}
	}
	if c.slowest > r.longestProbing() && c.violations == 0 { // only one of the two projects got locks in time
		c.violations++
		r.report(f, history.Violation{Kind: history.PauseTooLong, Detail: c.slowest.String()})
	}
	r.t.Logf("%s/%s: %v; %v", s.name, f.name, c, r.statusChecker.polls)
	r.saveIfFailed(f)
	return c
}

func (r *round) timeline() history.Timeline {
	stopped := map[int]time.Duration{}
	for i, g := range r.gateways {
		if g.stopped.After(r.start) {
			stopped[i] = g.stopped.Sub(r.start)
		}
	}
	return history.Timeline{Stopped: stopped, Healed: r.ended, LongestPause: r.longestPause()}
}

func (r *round) report(f fault, v history.Violation) {
	r.t.Errorf("%s: %v", f.name, v)
	if v.Key != "" {
		must(r.t, r.history.Draw(v.Key, filepath.Join(r.artifacts, f.name+"-"+v.Key+".html")))
	}
}

// saveIfFailed saves the history if the test failed: one line for the fault, then one per request.
func (r *round) saveIfFailed(f fault) {
	if !r.t.Failed() {
		return
	}
	var lines bytes.Buffer
	out := json.NewEncoder(&lines)
	must(r.t, out.Encode(map[string]any{"Fault": f.name, "Seed": *seed, "Start": r.start, "Began": r.began, "Ended": r.ended}))
	for _, request := range r.history {
		must(r.t, out.Encode(request))
	}
	must(r.t, os.WriteFile(filepath.Join(r.artifacts, f.name+".jsonl"), lines.Bytes(), 0o600))
}

// artifactDir returns a temporary directory that is kept if the test fails.
func artifactDir(t *testing.T) string {
	dir, err := os.MkdirTemp("", "gateway-faults-")
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("histories, diagrams and logs are in %s", dir)
		} else {
			must(t, os.RemoveAll(dir))
		}
	})
	return dir
}

// summary totals the counts for each setup.
type summary struct {
	mu     sync.Mutex
	setups map[string]counts
}

func (s *summary) add(setup string, c counts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sum := s.setups[setup]
	s.setups[setup] = counts{
		sum.faults + c.faults, sum.requests + c.requests, sum.unknown + c.unknown, sum.leases + c.leases,
		sum.secondOwners + c.secondOwners, sum.violations + c.violations, sum.excusedOwners + c.excusedOwners,
		sum.endedWaits + c.endedWaits, sum.unchecked + c.unchecked, max(sum.slowest, c.slowest),
	}
}

func (s *summary) print() {
	for _, setup := range setups {
		if c, ran := s.setups[setup.name]; ran {
			fmt.Printf("%-18s %3d faults, %v\n", setup.name, c.faults, c)
		}
	}
}
