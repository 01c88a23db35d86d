package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestPreviousRelease_AcceptsJobFailureWithReason(t *testing.T) {
	t.Parallel()
	shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)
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

func TestPreviousRelease_SharesAJob(t *testing.T) {
	t.Parallel()
	shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)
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

func TestPreviousRelease_DetectsDeadWorker(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	const dir = "../e2e/testdata/schedule"
	programs := map[string]string{
		"command":    "gateway run job --once 1h -- sh " + dir + "/job.sh",
		"go":         fixture.BuildExample(t, dir+"/main.go"),
		"javascript": "node " + dir + "/main.mjs",
	}

	cases := harness.Together(t)
	for kind, store := range map[string]string{"redis": harness.StartRedis(t).URL(), "postgres": pgtest.Start(t).URL()} {
		shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": store}
		previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)
		for name, program := range programs {
			cases.Run(kind+"/"+name, func(t *testing.T) { killAWorker(t, program, current, previous) })
		}
		cases.Run(kind+"/live workers", func(t *testing.T) { endRunsOnPreviousRelease(t, current, previous) })
	}
	cases.Wait()
}

// killAWorker kills a worker while it runs a job, then reruns the job successfully through the previous release.
func killAWorker(t *testing.T, program string, current, previous *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	c := current.Client(t, project)
	old := previous.Client(t, project)
	old.Do(harness.Acquire("job", owner, 60).With(fixture.JobHeader, fixture.WatchedJobStart)).Want(http.StatusCreated, "")
	old.Release("job", owner).Want(http.StatusNoContent, "")
	fixture.WantJob(t, current, project, "ok", "")

	worker := fixture.StartExample(t, c, "", "export ONCE=3600 TAKES=600; exec "+program)
	worker.UntilPrinted("start", 1)
	fixture.WantJob(t, current, project, "running", "")
	processes := []int{worker.Process.Pid}
	if strings.HasPrefix(program, "gateway") {
		processes = append(processes, fixture.Descendants(t, worker.Process.Pid)...)
	}
	fixture.FreezeAll(t, processes) // so that none can report the death of another
	fixture.SignalAll(processes, syscall.SIGKILL)
	_ = worker.Wait() // it was killed

	// This request makes the previous release rewrite the row.
	old.Do(harness.Acquire("job", owner, 60).With(fixture.JobHeader, fixture.WatchedJobStart)).Want(http.StatusConflict, "lock_held")

	fixture.UntilJobFails(t, c, project)
	fixture.WantJob(t, current, project, "failed", fixture.NoJobResult)
	fixture.WantJob(t, previous, project, "failed", fixture.NoJobResult)

	fixture.StartExample(t, old, "", "export ONCE=3600 TAKES=0; exec "+program).WantSuccess()
	fixture.WantJob(t, current, project, "ok", fixture.NoJobResult)
	fixture.WantJob(t, previous, project, "ok", fixture.NoJobResult)
}

// endRunsOnPreviousRelease starts runs on the current release and ends them on the previous one. None of them should be
// mistaken for a dead worker.
func endRunsOnPreviousRelease(t *testing.T, current, previous *harness.Gateway) {
	const ttl = 15
	owner := uuid.New()
	begin := func(project uuid.UUID) (started string) {
		var body struct{ Job struct{ Now string } }
		current.Client(t, project).Do(harness.Acquire("job", owner, ttl).With(fixture.JobHeader, fixture.WatchedJobStart)).
			Want(http.StatusCreated, "").Parse(&body)
		return body.Job.Now
	}
	end := func(project uuid.UUID, r harness.Request) {
		fixture.WantJob(t, current, project, "running", "")
		previous.Client(t, project).Do(r).Want(http.StatusNoContent, "")
	}

	succeeded, failed, silent, skipped, dead := uuid.New(), uuid.New(), uuid.New(), uuid.New(), uuid.New()
	plain := harness.Release("job", owner)
	end(succeeded, plain.With(fixture.JobHeader, "succeeded; period=5; started="+begin(succeeded)))
	end(failed, plain.With(fixture.JobHeader, "failed; started="+begin(failed)).With("X-Volcano-Job-Reason", "exit code 3"))
	begin(silent)
	end(silent, plain)

	// This standby finds a mark and never releases the lock. The mark expires before the standby's lease does.
	end(skipped, plain.With(fixture.JobHeader, "succeeded; period=10; started="+begin(skipped)))
	begin(skipped)

	// The last worker really dies. By the time its job fails, any false failure of the other jobs would be visible too.
	begin(dead)
	fixture.UntilJobFails(t, current.Client(t, dead), dead)
	fixture.WantJob(t, current, failed, "failed", "exit code 3")
	for _, project := range []uuid.UUID{succeeded, silent, skipped} {
		fixture.WantJob(t, current, project, "ok", "")
	}
}
