package upgrade

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/wait"
)

const (
	writeCost     = 3
	rollingPolicy = `
default: {locks_per_minute: unlimited, credits_per_month: 1000000}
routes:
  /: {auth: deny}
  /jobs/{id}/*: {auth: service_role, lock: "job:{id}", cost: 3}`
)

// TestRollingUpgrade_KeepsLocksAndBillsExactly upgrades two gateways behind a load balancer, one at a time, and then rolls
// them back. Meanwhile, workers hold locks, compete for another, and write to an API that keeps its own tally.
func TestRollingUpgrade_KeepsLocksAndBillsExactly(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(5 * time.Minute)
	eachStore(t, func(t *testing.T, store string) {
		var writes atomic.Int64
		api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { writes.Add(1) }))
		t.Cleanup(api.Close)

		shared := sharedSettings(t, rollingPolicy, harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1", "GATEWAY_SHUTDOWN_DELAY": "5s",
		})
		gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.StartPrevious(t, shared)}
		balancer := fixture.StartBalancer(t, gateways...)
		project := uuid.New()
		w := startWorkers(t, harness.New(t, shared).Via(balancer.URL).Client(t, project))

		untilAllServe(t, balancer, gateways)
		began := usageWarnings(t, gateways[0])
		for _, program := range []string{harness.Binary(), harness.PreviousBinary(t)} {
			for _, g := range gateways {
				balancer.Stop(g)
				g.Program = program
				balancer.Run(g)
				untilAllServe(t, balancer, gateways)
			}
		}
		w.stop()
		balancer.StopAll()

		if w.handovers.Load() == 0 {
			t.Error("waiting for the contended lock: got no lease, want some")
		}

		want := meter.Counts{Requests: writes.Load(), LockRequests: w.lockRequests.Load()}
		t.Logf("%d writes, %d lock requests, %d handovers", want.Requests, want.LockRequests, w.handovers.Load())
		shared["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		for _, g := range []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)} {
			wantExactBill(t, g, project, want)
			if got := usageWarnings(t, g); got != began || strings.Count(got, "warning") != 1 {
				t.Errorf("warnings about the bill at %s: got %q, want only the original one about when counting began: %q", g.Program, got, began)
			}
		}
	})
}

// untilAllServe waits until every gateway has served more of the workers' requests.
func untilAllServe(t *testing.T, balancer *fixture.Balancer, gateways []*harness.Gateway) {
	t.Helper()
	for _, g := range gateways {
		before := len(g.Stdout.Lines())
		testkit.Eventually(t, g.Program+" audits 50 more requests", func() bool {
			balancer.Reconnect()
			return t.Failed() || len(g.Stdout.Lines()) >= before+50 // the workers stop after a failure
		})
	}
}

func usageWarnings(t *testing.T, g *harness.Gateway) string {
	t.Helper()
	var warnings string
	testkit.Eventually(t, "the gateways' usage is up to date", func() bool {
		warnings = harness.Call(t, nil, "", "usage", "--admin", g.AdminURL, "--since", "1d").Stderr
		return strings.Count(warnings, "warning") <= 1
	})
	return warnings
}

func wantExactBill(t *testing.T, g *harness.Gateway, project uuid.UUID, want meter.Counts) {
	t.Helper()
	if got := fixture.UsageTotal(t, g, "--since", "1d"); got != want {
		t.Errorf("usage at %s: got %+v, want what the API and the workers counted: %+v", g.Program, got, want)
	}
	if credits, _ := fixture.CreditsBilled(t, g); credits[project] != writeCost*want.Requests {
		t.Errorf("credits at %s: got %d, want %d for each of %d writes", g.Program, credits[project], writeCost, want.Requests)
	}
}

// workers is the traffic of one project. Nothing retries a failed request.
type workers struct {
	t      *testing.T
	client *harness.Client
	stop   func() // ends the traffic and waits for the workers

	lockRequests atomic.Int64
	handovers    atomic.Int64 // number of times that the contended lock was granted
	lastToken    atomic.Int64 // the contended lock's latest fencing token
}

func startWorkers(t *testing.T, client *harness.Client) *workers {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w := &workers{t: t, client: client, stop: func() {
		cancel()
		running.Wait()
	}}
	t.Cleanup(w.stop)

	for i := range 3 {
		running.Go(func() { w.hold(ctx, fmt.Sprint(i)) })
		running.Go(func() { w.compete(ctx) })
	}
	return w
}

const (
	workerTTL   = 60
	workerPause = 200 * time.Millisecond
)

// hold keeps one lease until ctx is done. It must keep its fencing token, and a rival must never get the lock.
func (w *workers) hold(ctx context.Context, job string) {
	key, owner := "job:"+job, uuid.New()
	token := w.tokenOf(w.send(harness.Acquire(key, owner, workerTTL), http.StatusCreated))

	for !w.t.Failed() && wait.Sleep(ctx, workerPause) {
		if renewed := w.tokenOf(w.send(harness.Renew(key, owner, workerTTL), http.StatusOK)); renewed != token {
			w.t.Errorf("renewing %s: got fencing token %d, want %d", key, renewed, token)
		}
		w.send(harness.Acquire(key, uuid.New(), workerTTL), http.StatusConflict)
		w.write(job, token)
	}
	w.send(harness.Release(key, owner), http.StatusNoContent)
}

// compete repeatedly waits for the contended lock, writes and releases it. The write fails if the lock has a second owner.
func (w *workers) compete(ctx context.Context) {
	const job, key = "contended", "job:contended"
	owner := uuid.New()
	for !w.t.Failed() && wait.Sleep(ctx, workerPause) {
		got := w.send(harness.Acquire(key, owner, workerTTL).With("Prefer", "wait=55"), http.StatusCreated, http.StatusConflict)
		if got.Status != http.StatusCreated { // a gateway that is shutting down ends its waits early
			continue
		}

		token := w.tokenOf(got)
		w.handovers.Add(1)
		if last := w.lastToken.Swap(token); token <= last {
			w.t.Errorf("acquiring %s: got fencing token %d, want one above %d", key, token, last)
		}
		w.write(job, token)
		w.send(harness.Release(key, owner), http.StatusNoContent)
		owner = uuid.New()
	}
}

func (w *workers) write(job string, token int64) {
	r := harness.Request{Method: http.MethodPost, Path: "/jobs/" + job, Body: "a result"}
	w.send(r.With(fenceHeader, fmt.Sprintf("job:%s=%d", job, token)), http.StatusOK)
}

func (w *workers) tokenOf(granted harness.Response) int64 {
	lease, err := granted.ParseLease()
	if err != nil {
		w.t.Error(err)
	}
	return lease.Token
}

func (w *workers) send(r harness.Request, statuses ...int) harness.Response {
	if strings.HasPrefix(r.Path, "/locks/") {
		w.lockRequests.Add(1)
	}

	got, err := w.client.Send(r)
	if err != nil || !slices.Contains(statuses, got.Status) {
		w.t.Errorf("got %v and error %v, want a status in %v", got, err, statuses)
	}
	return got
}
