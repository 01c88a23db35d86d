package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestJobs_AreListedByBothReleases(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": store})
		checkSharedJobs(t, previous, current)
	})
}

// checkSharedJobs starts a watched job on each gateway and checks that every gateway lists all the jobs.
func checkSharedJobs(t *testing.T, gateways ...*harness.Gateway) {
	project := uuid.New()
	for i, g := range gateways {
		c, name, owner := g.Client(t, project), fmt.Sprint("job-", i), uuid.New()
		c.Do(harness.Acquire(name, owner, 60).With(fixture.JobHeader, "start; overdue=3600")).Want(http.StatusCreated, "")
		c.Do(harness.Release(name, owner).With(fixture.JobHeader, fixture.JobSuccess)).Want(http.StatusNoContent, "")
	}

	for _, g := range gateways {
		testkit.Eventually(t, "a gateway lists the successes of all jobs", func() bool {
			_, listed := g.AdminGet("/jobs")
			return strings.Count(listed, `"last_success":{`) == len(gateways)
		})
	}
}

func TestJobs_ShareFailuresAndTheirReasons(t *testing.T) {
	t.Parallel()
	previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()})
	project := uuid.New()
	fixture.StartRun(t, current.Client(t, project), "at-current", "--every", "24h", "--", "false").WantExit(1)
	fixture.StartRun(t, previous.Client(t, project), "at-previous", "--every", "24h", "--", "false").WantExit(1)

	if lock := current.Client(t, project).Read("at-previous").String(); !strings.Contains(lock, `"held":false`) {
		t.Errorf("the lock is still held: %s", lock)
	}
	for _, g := range []*harness.Gateway{current, previous} {
		fixture.WantJobStates(t, g, map[string]string{"at-current": "failed: exit code 1", "at-previous": "failed: exit code 1"})
	}
}

func TestJobs_RunOnceWithMixedWorkersAndGateways(t *testing.T) {
	t.Parallel()
	previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()})

	// Worst case: the load balancer sends each acquire to the current gateway and each release to the previous one.
	balancer := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		target, _ := url.Parse(current.URL)
		if r.In.Method == http.MethodDelete {
			target, _ = url.Parse(previous.URL)
		}
		r.SetURL(target)
	}})
	defer balancer.Close()

	old := func(url string) fixture.JobWorker {
		return fixture.JobWorker{Program: previous.Program, URL: url, Flags: []string{"--once", "12h"}}
	}
	recent := func(url string) fixture.JobWorker {
		return fixture.JobWorker{Program: harness.Binary(), URL: url, Flags: []string{"--every", "24h"}}
	}
	c := current.Client(t, uuid.New())
	fixture.RunTogether(t, c, "mixed", old(previous.URL), old(current.URL), recent(previous.URL), recent(current.URL))
	fixture.RunTogether(t, c, "balanced", recent(balancer.URL), recent(balancer.URL), recent(balancer.URL))

	// Each version understands the other's mark.
	fixture.RunTogether(t, c, "new-first", recent(current.URL))
	if r := harness.Call(t, c.Environ(), "", "locks", "show", "new-first.done"); !strings.Contains(r.Stdout, "done by") {
		t.Errorf(`gateway locks show new-first.done: got %+v, want "done by" in the output`, r)
	}
	late := harness.CommandOf(t, previous.Program, c.Environ(), "run", "new-first", "--once", "12h", "--", "false")
	if out, err := late.CombinedOutput(); err != nil {
		t.Errorf("rerunning a finished job with the previous release: got %v, want it skipped: %s", err, out)
	}
	fixture.RunTogether(t, c, "old-first", old(previous.URL))
	fixture.StartRun(t, c, "old-first", "--every", "24h", "--", "false").WantExit(0, "nothing to do")

	wantSuccesses(t, current, "balanced", "mixed", "new-first", "old-first")
	wantSuccesses(t, previous, "balanced", "mixed", "new-first", "old-first")
}

// wantSuccesses waits until the gateway lists a success for exactly the given jobs. The names must be sorted.
func wantSuccesses(t *testing.T, g *harness.Gateway, want ...string) {
	t.Helper()
	var got []string
	defer func() { t.Logf("%s listed successes for %q", g.Program, got) }()

	testkit.Eventually(t, fmt.Sprintf("%s lists successes for %q", g.Program, want), func() bool {
		got = nil
		rows, _ := fixture.Jobs(t, g)
		for _, row := range rows {
			if row.LastSuccess != nil {
				got = append(got, row.Name)
			}
		}
		slices.Sort(got)
		return slices.Equal(got, want)
	})
}
