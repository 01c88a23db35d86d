package e2e

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestJobs_GatewayRecordsLastSuccess(t *testing.T) {
	t.Parallel()
	c, owner, next := harness.Start(t, nil).Client(t, uuid.New()), uuid.New(), uuid.New()
	wantMark(t, c.Do(harness.Acquire("job", owner, 60).With(fixture.JobHeader, "start")), `{"held":false}`)
	if r := c.Do(harness.Release("job", next).With(fixture.JobHeader, fixture.JobSuccess)); r.Header.Get(fixture.JobRecordedHeader) != "" {
		t.Errorf("release with the wrong lock token: got %v, want no success recorded", r)
	}

	report := harness.Release("job", owner).With(fixture.JobHeader, fixture.JobSuccess+"; ago=50").With(harness.HolderHeader, "cron-2")
	first := c.Do(report).Want(http.StatusNoContent, "")
	ended, err := time.Parse(time.RFC3339, first.Header.Get(fixture.JobRecordedHeader))
	if err != nil || time.Since(ended) < 50*time.Second || first.AuditLine(t).Text("job_result") != "succeeded" {
		t.Errorf("got end time %v (error %v) and audit line %v, want a success at least 50s ago", ended, err, first.AuditLine(t))
	}
	wantMark(t, c.Do(harness.Acquire("job", next, 60).With(fixture.JobHeader, "start")), `"holder":"cron-2 (started 2020-12-17T02:00:04.120Z)"`)
	repeat := c.Do(report).Want(http.StatusConflict, "lock_ownership_lost")
	if repeat.Header.Get(fixture.JobRecordedHeader) != first.Header.Get(fixture.JobRecordedHeader) || repeat.AuditLine(t).Text("job_result") != "" {
		t.Errorf("repeated release: got headers %v, want the original end time and no second run in the audit log", repeat.Header)
	}
}

func TestJobs_AuditAFailuresReason(t *testing.T) {
	t.Parallel()
	c, owner := harness.Start(t, nil).Client(t, uuid.New()), uuid.New()
	c.Do(harness.Acquire("job", owner, 60).With(fixture.JobHeader, "start")).Want(http.StatusCreated, "")

	report := harness.Release("job", owner).With(fixture.JobHeader, "failed; started="+time.Now().UTC().Format(time.RFC3339))
	line := c.Do(report.With("X-Volcano-Job-Reason", "exit code 3")).Want(http.StatusNoContent, "").AuditLine(t)
	line.WantFields(t, harness.Record{"job_result": "failed", "reason": "exit code 3"})
}

// wantMark checks the mark in the response to an acquire.
func wantMark(t *testing.T, r harness.Response, text string) {
	t.Helper()
	var body struct {
		Job struct{ Mark json.RawMessage }
	}
	if r.Parse(&body); !strings.Contains(string(body.Job.Mark), text) {
		t.Errorf("acquire: got %v, want a mark containing %s", r, text)
	}
}

func TestJobs_OverdueUntilTheNextSuccess(t *testing.T) {
	t.Parallel()
	harness.EachStore(t, func(t *testing.T, g *harness.Gateway) {
		project := uuid.New()
		c := g.Client(t, project)
		fixture.StartRun(t, c, "report", "--once", "1h", "--overdue", "1s", "--holder", "cron-1", "--", "false").WantExit(1)
		g.Stop()
		g.Run()
		c = g.Client(t, project)
		testkit.Eventually(t, "the overdue job is logged", func() bool { return strings.Contains(g.Stderr.String(), `"lock":"report","since"`) })
		rows, code := fixture.Jobs(t, g, "--overdue")
		if code != 1 || len(rows) != 1 || rows[0].Project != project || rows[0].LastSuccess != nil || rows[0].LastFailure.Worker != "cron-1" {
			t.Fatalf("jobs --overdue: got exit code %d and %+v, want 1 and one job that failed on cron-1", code, rows)
		}

		fixture.StartRun(t, c, "report", "--every", "24h", "--holder", "cron-2", "--", "true").WantExit(0)
		if rows, code := fixture.Jobs(t, g, "--overdue"); code != 0 || len(rows) != 0 {
			t.Errorf("jobs --overdue after a success: got exit code %d and %+v, want 0 and no jobs", code, rows)
		}
		if r := harness.Call(t, nil, "", "jobs", "--admin", g.AdminURL); !strings.Contains(r.Stdout, " by cron-2, took ") {
			t.Errorf("gateway jobs: got %+v, want a run by cron-2", r)
		}

		g.Client(t, uuid.New()).Do(fixture.ForgetJob("report")).Want(http.StatusNotFound, "not_found")
		if r := harness.Call(t, c.Environ(), "", "jobs", "forget", "report"); r.Code != 0 {
			t.Errorf("jobs forget: got %+v, want exit code 0", r)
		}
		testkit.Eventually(t, "forget_job is audited", func() bool {
			return strings.Contains(g.Stdout.String(), `"operation":"forget_job","lock_key":"report","status":204`)
		})
		if rows, _ := fixture.Jobs(t, g); len(rows) != 0 {
			t.Errorf("after jobs forget: got %+v, want no jobs", rows)
		}
	})
}

// beginRun acquires the lock of a watched job, and returns the request that reports the run's success.
func beginRun(c *harness.Client, owner uuid.UUID) harness.Request {
	var body struct{ Job struct{ Now string } }
	c.Do(harness.Acquire("job", owner, 60).With(fixture.JobHeader, fixture.WatchedJobStart)).Want(http.StatusCreated, "").Parse(&body)
	time.Sleep(5 * time.Millisecond) // runs are told apart by their times, in milliseconds
	return harness.Release("job", owner).With(fixture.JobHeader, "succeeded; period=60; started="+body.Job.Now)
}

func TestJobs_FreedRunFailsDespiteAnEarlierMark(t *testing.T) {
	t.Parallel()
	harness.EachStore(t, func(t *testing.T, g *harness.Gateway) {
		project, skipper := uuid.New(), uuid.New()
		c := g.Client(t, project)
		c.Do(beginRun(c, uuid.New())).Want(http.StatusNoContent, "")

		beginRun(c, skipper)
		c.Do(harness.Release("job", skipper)).Want(http.StatusNoContent, "")
		c.ForceRelease("job").Want(http.StatusNoContent, "") // it's already free
		fixture.WantJob(t, g, project, "ok", "")

		beginRun(c, uuid.New())
		c.ForceRelease("job").Want(http.StatusNoContent, "")
		fixture.WantJob(t, g, project, "failed", fixture.NoJobResult)
	})
}

func TestJobs_FreedRunFailsDespiteAQuickStandby(t *testing.T) {
	t.Parallel()
	g, project := harness.Start(t, nil), uuid.New()
	c := g.Client(t, project)
	beginRun(c, uuid.New())
	fixture.WantJob(t, g, project, "running", "")

	c.ForceRelease("job").Want(http.StatusNoContent, "")
	c.Do(beginRun(c, uuid.New())).Want(http.StatusNoContent, "")
	fixture.WantJob(t, g, project, "ok", fixture.NoJobResult)
}

// startHangingJob starts a job that runs until finish is called, and then succeeds.
func startHangingJob(t *testing.T, c *harness.Client, args ...string) (finish func()) {
	t.Helper()
	file := harness.WriteFile(t, "finished", "")
	r := fixture.StartRun(t, c, append(args, "--", "sh", "-c", `echo ready; until [ -s "$0" ]; do sleep 0.1; done`, file)...)
	r.UntilPrinted("ready")
	return func() {
		t.Helper()
		harness.Rewrite(t, file, "yes")
		r.WantExit(0)
	}
}

func TestJobs_ListShowsCurrentStates(t *testing.T) {
	t.Parallel()
	harness.EachStore(t, func(t *testing.T, g *harness.Gateway) {
		c := g.Client(t, uuid.New())
		fixture.StartRun(t, c, "exits", "--every", "24h", "--", "sh", "-c", "exit 3").WantExit(3)
		fixture.StartRun(t, c, "slow", "--every", "24h", "--timeout", "0.1s", "--", "sleep", "600").WantExit(124)
		fixture.StartRun(t, c, "missing", "--every", "24h", "--", "missing-command").WantExit(127, "command not found")
		finish := startHangingJob(t, c, "hangs", "--every", "24h", "--holder", "cron-1")
		startHangingJob(t, c, "late", "--once", "1h", "--overdue", "1s", "--holder", "cron-2")
		want := map[string]string{
			"exits": "failed: exit code 3", "slow": "failed: timed out", "missing": "failed: exit code 127",
			"hangs": "running on cron-1", "late": "overdue on cron-2",
		}
		fixture.WantJobStates(t, g, want)

		// A machine on which the command is missing doesn't report a failure if the job isn't due.
		finish()
		fixture.StartRun(t, c, "hangs", "--every", "24h", "--", "missing-command").WantExit(127, "command not found")
		want["hangs"] = "ok"
		fixture.WantJobStates(t, g, want)
	})
}

func TestJobs_DeadWorkersRunFailsEvenIfTheStandbyFinishesImmediately(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	project := uuid.New()
	c := g.Client(t, project)
	worker := fixture.StartRun(t, c, "report", "--every", "24h", "--ttl", "10s", "--holder", "cron-1", "--", "sh", "-c", "echo ready; sleep 600")
	worker.UntilPrinted("ready")
	standby := fixture.StartRun(t, c, "report", "--every", "24h", "--holder", "cron-2", "--", "true")
	standby.UntilWaiting()

	worker.Crash()
	standby.WantExit(0)
	fixture.WantJob(t, g, project, "ok", fixture.NoJobResult)

	_, job := g.AdminGet("/projects/" + project.String() + "/jobs/report")
	link := regexp.MustCompile(`href="([^"]+/runs/[^"]+)"`).FindStringSubmatch(job)
	if link == nil {
		t.Fatalf("the job's page has no link to the dead worker's run:\n%s", job)
	}
	if _, run := g.AdminGet(link[1]); !fixture.ContainsAll(run, []string{"The job failed</b>: " + fixture.NoJobResult, "cron-1"}) {
		t.Errorf("%s doesn't say why cron-1's run failed:\n%s", link[1], run)
	}
}

func TestJobs_StayForgottenUntilANewRun(t *testing.T) {
	t.Parallel()
	harness.EachStore(t, func(t *testing.T, g *harness.Gateway) {
		c := g.Client(t, uuid.New())
		finish := startHangingJob(t, c, "report", "--every", "24h")
		standby := fixture.StartRun(t, c, "report", "--every", "24h", "--", "false")
		testkit.Eventually(t, "the standby is queued", func() bool { return strings.Contains(c.Read("report").String(), `"waiting":1`) })
		c.Do(fixture.ForgetJob("report")).Want(http.StatusNoContent, "")

		finish()
		standby.WantExit(0, "nothing to do")
		if rows, _ := fixture.Jobs(t, g); len(rows) > 0 {
			t.Errorf("after the forgotten job's last run ended: got %+v, want no jobs", rows)
		}

		c.Do(harness.Request{Method: http.MethodDelete, Path: "/locks/report.done"}).Want(http.StatusNoContent, "")
		startHangingJob(t, c, "report", "--every", "24h", "--holder", "cron-1")
		fixture.WantJobStates(t, g, map[string]string{"report": "running on cron-1"})
	})
}

func TestJobs_RaiseNoAlertsForRemovedCustomer(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	policy := harness.WriteFile(t, "policy.yaml", "unlisted_projects: deny\nprojects: {"+project.String()+": {name: shop}}\n")
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": policy})
	c := g.Client(t, project)
	fixture.StartRun(t, c, "late", "--once", "1h", "--overdue", "1s", "--", "false").WantExit(1)
	fixture.StartRun(t, c, "exits", "--every", "24h", "--", "false").WantExit(1)
	fixture.WantJobStates(t, g, map[string]string{"late": "overdue", "exits": "failed: exit code 1"})

	harness.Rewrite(t, policy, "unlisted_projects: deny\nprojects: {"+uuid.NewString()+": {name: other}}\n")
	fixture.WantJobStates(t, g, map[string]string{"late": "ok", "exits": "ok"})
	p := newPrometheus(t)
	p.scrape(g)
	if alerts := p.firing(readAlerts(t)); len(alerts) > 0 {
		t.Errorf("got firing alerts %v, want none", alerts)
	}
}

func causeOverdueJob(t *testing.T, p *prometheus) {
	g := harness.Start(t, nil)
	makeJobOverdue(t, g)
	p.scrape(g)
}

func makeJobOverdue(t *testing.T, g *harness.Gateway) {
	t.Helper()
	g.Client(t, uuid.New()).Do(harness.Acquire("report", uuid.New(), 60).With(fixture.JobHeader, "start; overdue=1")).Want(http.StatusCreated, "")
	testkit.Eventually(t, "the job is overdue", func() bool {
		_, text := g.AdminGet("/metrics")
		return strings.Contains(text, `gateway_job_overdue{lock="report"`)
	})
}

func causeFailedJob(t *testing.T, p *prometheus) {
	g := harness.Start(t, nil)
	makeJobFail(t, g)
	p.scrape(g)
}

func makeJobFail(t *testing.T, g *harness.Gateway) {
	t.Helper()
	failure := harness.Release("invoices", uuid.New()).With(fixture.JobHeader, "failed; started=2020-12-17T02:00:04.120Z; overdue=3600")
	g.Client(t, uuid.New()).Do(failure).Want(http.StatusNoContent, "")
	testkit.Eventually(t, "the job has failed", func() bool {
		_, text := g.AdminGet("/metrics")
		return strings.Contains(text, `gateway_job_failed{lock="invoices"`)
	})
}

func TestJobs_RunOnceUnderTightQuotaOrLeaseLimit(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]string{"quota": "locks_per_minute: 6", "leases": "max_leases: 1"} {
		g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {"+limit+"}\n")})
		w := fixture.JobWorker{Program: harness.Binary(), URL: g.URL, Flags: []string{"--every", "1m"}}
		fixture.RunTogether(t, g.Client(t, uuid.New()), name, w, w, w)
	}
}

func TestJobs_RecoveryDoesNotFailARunningJob(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	server := harness.StartRedis(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": server.URL(), "GATEWAY_AUDIT_HISTORY": harness.StartRedis(t).URL()})
	living, dead := uuid.New(), uuid.New()
	finish := startHangingJob(t, g.Client(t, living), "job", "--every", "24h")
	g.Client(t, dead).Do(harness.Acquire("job", uuid.New(), 30).With(fixture.JobHeader, fixture.WatchedJobStart)).Want(http.StatusCreated, "")
	fixture.WantJob(t, g, living, "running", "")

	if err := server.Client(t).FlushAll(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	fixture.UntilJobFails(t, g.Client(t, dead), dead)
	fixture.WantJob(t, g, living, "running", "")
	finish()
	fixture.WantJob(t, g, living, "ok", "")
}
