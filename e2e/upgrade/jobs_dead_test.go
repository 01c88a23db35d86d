package upgrade

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestJobs_BothReleasesDetectADeadWorker(t *testing.T) {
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
		previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": store})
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
	old.Do(harness.Release("job", owner).With(fixture.JobHeader, fixture.JobSuccess)).Want(http.StatusNoContent, "")
	old.ForceRelease("job.done").Want(http.StatusNoContent, "") // makes the job due again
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

	succeeded, failed, skipped, dead := uuid.New(), uuid.New(), uuid.New(), uuid.New()
	plain := harness.Release("job", owner)
	end(succeeded, plain.With(fixture.JobHeader, "succeeded; period=5; started="+begin(succeeded)))
	end(failed, plain.With(fixture.JobHeader, "failed; started="+begin(failed)).With("X-Volcano-Job-Reason", "exit code 3"))

	// This standby finds a mark and never releases the lock. The mark expires before the standby's lease does.
	end(skipped, plain.With(fixture.JobHeader, "succeeded; period=10; started="+begin(skipped)))
	begin(skipped)

	// The last worker really dies. By the time its job fails, any false failure of the other jobs would be visible too.
	begin(dead)
	fixture.UntilJobFails(t, current.Client(t, dead), dead)
	fixture.WantJob(t, current, failed, "failed", "exit code 3")
	for _, project := range []uuid.UUID{succeeded, skipped} {
		fixture.WantJob(t, current, project, "ok", "")
	}
}
