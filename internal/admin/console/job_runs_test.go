package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/records/jobs"
)

// logLease records a request that extends a lease of the "report" job by 30 seconds. The worker's name doubles as the
// fingerprint of its lock token.
func (f *fixture) logLease(operation, worker string, acquired time.Time, after time.Duration) {
	at := acquired.Add(after)
	f.log(audit.Event{
		RequestID: uuid.NewString(), Time: at, Operation: operation, LockKey: "report", Status: 200, Owner: worker, Holder: worker,
		FencingToken: acquired.Unix(), TTLSeconds: 30, AcquiredAt: stamp(acquired), ExpiresAt: stamp(at.Add(30 * time.Second)),
	})
}

func TestJob_ListsRunsWhoseWorkersDied(t *testing.T) {
	f := newFixture(t)
	f.logLease("acquire", "killed-first", minutesAgo(50), 0)
	f.logLease("renew", "killed-first", minutesAgo(50), 10*time.Second)

	f.logLease("acquire", "standby", minutesAgo(40), 0)
	f.log(audit.Event{Time: minutesAgo(40).Add(time.Second), Operation: "release", LockKey: "report", Status: 204, FencingToken: minutesAgo(40).Unix()})

	f.logLease("acquire", "late", minutesAgo(30), 0)
	f.log(audit.Event{Time: minutesAgo(29), Operation: "release", LockKey: "report", Status: 409, Owner: "late", JobResult: "failed", JobSeconds: 60, Reason: "<timeout>"})

	freed := minutesAgo(25)
	f.logLease("acquire", "freed", freed, 0)
	f.log(audit.Event{Time: freed.Add(7 * time.Second), Operation: "force_release", LockKey: "report", Status: 204, Holder: "freed", FencingToken: freed.Unix()})

	last := minutesAgo(20)
	f.logLease("acquire", "killed-last", last, 0)
	f.logLease("acquire", "plain-lease", minutesAgo(10), 0)
	f.jobs = jobRows{{
		Project: f.project, Name: "report", State: jobs.Failed,
		LastFailure: &jobs.Run{Worker: "killed-last", StartedAt: last, EndedAt: last.Add(45 * time.Second), Reason: "no result was reported"},
	}}

	f.wantOrder(display.JobPath(f.project, "report"), "Latest runs",
		"failed</span> no result was reported", ">45 s<", "killed-last",
		"failed</span> no result was reported", ">7 s<", "freed",
		"failed</span> <timeout>", ">1 min 0 s<", "late",
		"failed</span> no result was reported", ">40 s<", "killed-first",
		"!30 s<", "!standby", "!plain-lease")
}

func TestJob_ListsADeadWorkersRunThatTheHistoryLacks(t *testing.T) {
	f := newFixture(t)
	run := jobs.Run{Worker: "cron-1", StartedAt: minutesAgo(5), EndedAt: minutesAgo(4), Reason: "no result was reported"}
	f.jobs = jobRows{{Project: f.project, Name: "report", State: jobs.Failed, LastFailure: &run}}
	f.wantOrder(display.JobPath(f.project, "report"), "Latest runs", "failed", "cron-1")
}

func TestRequest_StartsWithAJobsFailure(t *testing.T) {
	f := newFixture(t)
	id := uuid.NewString()
	f.log(audit.Event{RequestID: id, Time: time.Now(), Operation: "release", LockKey: "report", Status: 204, JobResult: "failed", JobSeconds: 3, Reason: "exit code 3"})
	f.wantOrder("/requests/"+id, `class="card bad"`, "The job failed</b>: exit code 3", display.JobPath(f.project, "report"), "204", "!>OK<")
}

func TestRun_StartsWithTheReasonForADeadWorkersFailure(t *testing.T) {
	f := newFixture(t)
	started := minutesAgo(5)
	f.logLease("acquire", "cron-1", started, 0)
	run := jobs.Run{Worker: "cron-1", StartedAt: started, EndedAt: started.Add(30 * time.Second), Reason: jobs.ReasonNoResult}
	f.jobs = jobRows{{Project: f.project, Name: "report", State: jobs.Failed, LastFailure: &run}}

	job := display.JobPath(f.project, "report")
	page := f.click(job, run.EndedAt.UTC().Format("2 Jan 15:04:05")) // the run's bar in the chart
	f.wantOrder(page, "The job failed</b>: no result was reported", "cron-1", job, "History", "due to expire", "!no end was recorded", "Latest requests")
	f.want(job+"/runs/1", http.StatusNotFound, "Run not found")
}

func TestRun_SaysThatAnOperatorFreedTheLock(t *testing.T) {
	f := newFixture(t)
	started := minutesAgo(5)
	run := jobs.Run{Worker: "cron-1", StartedAt: started, EndedAt: started.Add(7 * time.Second), Reason: jobs.ReasonNoResult}
	f.jobs = jobRows{{Project: f.project, Name: "report", State: jobs.Failed, LastFailure: &run}}

	f.logLease("acquire", "cron-1", started, 0)
	audited := run.EndedAt.Add(3 * time.Millisecond) // the request ends after the store has freed the lock
	f.log(audit.Event{Time: audited, Operation: "force_release", LockKey: "report", Status: 204, Holder: "cron-1", FencingToken: started.Unix()})

	page := f.click(display.JobPath(f.project, "report"), run.EndedAt.UTC().Format("2 Jan 15:04:05"))
	f.wantOrder(page, "The job failed", "an operator freed its lock", "History", "freed by an operator", "!no release is recorded")
}
