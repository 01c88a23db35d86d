package e2e

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

const (
	crowdRequestDuration = 50 * time.Millisecond
	maxCrowdDuration     = 15 * time.Second // a run ends sooner once the crowd reaches the required utilization

	// The minimum fraction of its permits that a crowd must keep in use.
	minPermitUse        = 0.7
	minPermitUseOnRedis = 0.9 // with one gateway
)

// batchJob is a customer whose clients each send one request after another.
type batchJob struct {
	project          uuid.UUID
	clients, permits int

	running, most atomic.Int64 // current and peak number of in-flight requests at the API
	served        atomic.Int64
}

// checkPermitCrowds checks that a crowd, meaning a customer with more clients than permits, keeps most of its permits
// in use and never exceeds its limit. It tries a small, a medium and a large crowd.
func checkPermitCrowds(t *testing.T, source rand.Source, s harness.Settings, gateways int, minUse float64) {
	random := rand.New(source)
	jobs := map[string]*batchJob{}
	policy := "routes: {/: {auth: required}}\nunlisted_projects: allow\nprojects:\n"
	addJob := func(clients, permits int) *batchJob {
		j := &batchJob{project: uuid.New(), clients: clients, permits: permits}
		jobs[j.project.String()] = j
		policy += fmt.Sprintf("  %s: {concurrent_requests: %d}\n", j.project, permits)
		return j
	}

	// Each crowd runs alongside a baseline job with one client per permit, which shows the throughput that those
	// permits allow on a busy machine.
	var pairs [][2]*batchJob
	for _, sizes := range [][2]int{{2, 20}, {21, 99}, {100, 200}} {
		clients := sizes[0] + random.IntN(sizes[1]-sizes[0]+1)
		permits := 1 + random.IntN(min(10, clients-1))
		pairs = append(pairs, [2]*batchJob{addJob(clients, permits), addJob(permits, permits)})
	}

	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		jobs[r.Header.Get("X-Volcano-Project-Id")].serve()
	}))
	t.Cleanup(api.Close)
	s["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	s["GATEWAY_UPSTREAM"] = api.URL
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", policy)

	var all []*harness.Gateway
	for range gateways {
		all = append(all, harness.Start(t, s))
	}

	for _, pair := range pairs {
		crowd := pair[0]
		use := compareJobs(t, all, crowd, pair[1], minUse)
		summary := fmt.Sprintf("%d clients with a limit of %d were served %.0f%% as often as the baseline, with up to %d concurrent requests",
			crowd.clients, crowd.permits, 100*use, crowd.most.Load())
		t.Log(summary)

		isOverLimit := crowd.most.Load() > int64(crowd.permits) && len(suspensionsOf(all)) == 0
		if use < minUse || isOverLimit {
			t.Errorf("%s; want at least %.0f%% and no more than the limit", summary, 100*minUse)
		}
	}
}

// compareJobs runs both jobs concurrently and returns the crowd's throughput as a fraction of the other job's.
func compareJobs(t *testing.T, gateways []*harness.Gateway, crowd, other *batchJob, enough float64) (share float64) {
	ctx, stop := context.WithCancel(t.Context())
	var working sync.WaitGroup
	defer working.Wait()
	defer stop()

	for _, j := range []*batchJob{crowd, other} {
		for i := range j.clients {
			sender := gateways[i%len(gateways)].Client(t, j.project)
			working.Go(func() { j.work(ctx, t, sender) })
		}
	}

	time.Sleep(time.Second / 2) // warm up, since the first requests face no contention
	crowd.served.Store(0)
	other.served.Store(0)

	for began := time.Now(); share < enough && time.Since(began) < maxCrowdDuration; {
		time.Sleep(1500 * time.Millisecond)
		share = float64(crowd.served.Load()) / float64(max(1, other.served.Load()))
	}
	return share
}

func (j *batchJob) serve() {
	running := j.running.Add(1)
	for most := j.most.Load(); running > most && !j.most.CompareAndSwap(most, running); {
		most = j.most.Load()
	}

	time.Sleep(crowdRequestDuration)
	j.running.Add(-1)
	j.served.Add(1)
}

// work runs one client. It pauses after a refusal, which keeps a crowd of any size below 2,000 refusals per second.
func (j *batchJob) work(ctx context.Context, t *testing.T, sender *harness.Client) {
	for ctx.Err() == nil {
		request, _ := sender.HTTPRequest(harness.Get("/job"))
		response, err := sender.HTTP.Do(request)
		if err != nil {
			t.Error(err)
			return
		}
		_, _ = io.Copy(io.Discard, response.Body)
		_ = response.Body.Close()

		switch response.StatusCode {
		case http.StatusOK:
		case http.StatusTooManyRequests:
			time.Sleep(time.Duration(j.clients) * time.Second / 2000)
		default:
			t.Errorf("a request got %d, want 200 or 429", response.StatusCode)
			return
		}
	}
}
