package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// startNightlyJob starts the job named "job" on the given worker and waits until it's running.
func startNightlyJob(t *testing.T, c *harness.Client, worker string) *fixture.Run {
	t.Helper()
	r := fixture.StartRun(t, c, "job", "--every", "24h", "--ttl", "10s", "--holder", worker, "--", "sh", "-c", "echo start; exec sleep 600")
	r.UntilPrinted("start")
	return r
}

// untilLastCrashIs waits until the only job's last failure is a crash of the given worker.
func untilLastCrashIs(t *testing.T, g *harness.Gateway, worker string) {
	t.Helper()
	testkit.Eventually(t, "the crash of "+worker+" is the last failure", func() bool {
		rows, _ := fixture.Jobs(t, g)
		return len(rows) == 1 && rows[0].LastFailure != nil && rows[0].LastFailure.Worker == worker && rows[0].LastFailure.Reason == fixture.NoJobResult
	})
}

func TestJobs_SecondCrashRaisesNoticeEvenAfterJobRestarts(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	first, second := harness.Start(t, shared), harness.Start(t, shared)
	project := uuid.New()
	const notice = "has failed: " + fixture.NoJobResult

	startNightlyJob(t, first.Client(t, project), "cron-1").Crash()
	restarted := startNightlyJob(t, second.Client(t, project), "cron-2")
	for _, g := range []*harness.Gateway{first, second} {
		untilLastCrashIs(t, g, "cron-1")
		if _, notices := g.AdminGet("/notices"); strings.Contains(notices, notice) {
			t.Errorf("after one crash, the notices are %s; want none about the job", notices)
		}
	}

	restarted.Crash()
	startNightlyJob(t, first.Client(t, project), "cron-3")
	for _, g := range []*harness.Gateway{first, second} {
		untilLastCrashIs(t, g, "cron-2")
		fixture.WantJob(t, g, project, "running", fixture.NoJobResult)
		g.UntilAdmin(t, "/notices", notice)
	}
}

func TestJobs_DetectWorkerCrashAfterRetriedAcquire(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	project, owner := uuid.New(), uuid.New()
	c := harness.Start(t, nil).Client(t, project)

	// To the job watcher, an acquire without the job header looks like one that the store applied but that returned
	// 503.
	c.Acquire("job", owner, 5).Granted(http.StatusCreated)
	c.Do(harness.Acquire("job", owner, 5).With(fixture.JobHeader, fixture.WatchedJobStart)).Want(http.StatusCreated, "")

	fixture.WantJob(t, c.Gateway, project, "failed", fixture.NoJobResult)
}

func TestJobs_SuccessIsRecordedAfterRevokedKeyIsReplaced(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {revoked_keys: [old]}}", project)),
	})
	c := g.Client(t, project)
	keyFile := harness.WriteFile(t, "key", c.Credential)
	revoked := harness.WriteFile(t, "revoked", fixture.KeyOf(t, g, project, "old"))

	// The job's last step replaces its key with a revoked one. The test restores the valid key after the second
	// refusal.
	target, err := url.Parse(g.URL)
	if err != nil {
		t.Fatal(err)
	}
	balancer := httputil.NewSingleHostReverseProxy(target)
	var refusals atomic.Int64
	balancer.ModifyResponse = func(r *http.Response) error {
		if r.StatusCode == http.StatusUnauthorized && refusals.Add(1) == 2 {
			harness.Rewrite(t, keyFile, c.Credential)
		}
		return nil
	}
	server := httptest.NewServer(balancer)
	defer server.Close()

	environment := harness.Settings{"LOCKS_URL": server.URL, "LOCKS_KEY_FILE": keyFile, "PATH": c.Environ()["PATH"]}
	r := harness.Call(t, environment, "", "run", "job", "--every", "24h", "--", "cp", revoked, keyFile)
	if r.Code != 0 || refusals.Load() < 2 || strings.Contains(r.Stderr, "couldn't be recorded") {
		t.Errorf("gateway run: got exit code %d and stderr %q after %d refusals, want a recorded success after 2", r.Code, r.Stderr, refusals.Load())
	}
	fixture.StartRun(t, c, "job", "--every", "24h", "--", "false").WantExit(0, "nothing to do")
}

func TestRun_WarnsAboutShellTestCommandEvenIfQuiet(t *testing.T) {
	t.Parallel()
	c := harness.Start(t, nil).Client(t, uuid.New())

	r := fixture.StartRun(t, c, "job", "--every", "24h", "--quiet", "--", "test", "-x", "/bin/sh")
	r.WantExit(0, "gateway run: warning: ", "gateway run job --every 24h --quiet -- sh -c 'test ... && COMMAND'")
	fixture.StartRun(t, c, "key", "--", "[", "-x", "/missing", "]").WantExit(1, "sh -c '[ ... ] && COMMAND'")
}
