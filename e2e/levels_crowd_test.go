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
	crowdRequestTakes = 50 * time.Millisecond
	longestCrowd      = 15 * time.Second // a crowd ends earlier once it has used enough of its permits

	// The share of its permits that a crowd has to use.
	leastPermitUse        = 0.7
	leastPermitUseOnRedis = 0.9 // with one gateway, where 0.13.0 reaches about 0.7
)

// batchJob is a customer whose clients each send one request after another.
type batchJob struct {
	project          uuid.UUID
	clients, permits int

	running, most atomic.Int64 // its requests at the API: now, and at most
	served        atomic.Int64
}

// judgeCrowds checks that a small, a medium and a large crowd each keep most of their permits in use, and never have more.
func judgeCrowds(t *testing.T, source rand.Source, s harness.Settings, gateways int, leastUse float64) {
	random := rand.New(source)
	jobs := map[string]*batchJob{}
	policy := "routes: {/: {auth: required}}\nprojects:\n"
	addJob := func(clients, permits int) *batchJob {
		j := &batchJob{project: uuid.New(), clients: clients, permits: permits}
		jobs[j.project.String()] = j
		policy += fmt.Sprintf("  %s: {concurrent_requests: %d}\n", j.project, permits)
		return j
	}

	// Beside each crowd runs a job with one client for each permit. It shows what the permits are worth on a busy machine.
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
		use := compareJobs(t, all, crowd, pair[1], leastUse)
		story := fmt.Sprintf("%d clients with a limit of %d were served %.0f %% as often as one client per permit, with up to %d requests at once",
			crowd.clients, crowd.permits, 100*use, crowd.most.Load())
		t.Log(story)

		isOverLimit := crowd.most.Load() > int64(crowd.permits) && len(suspensionsOf(all)) == 0
		if use < leastUse || isOverLimit {
			t.Errorf("%s; want at least %.0f %%, and no more than the limit", story, 100*leastUse)
		}
	}
}

// compareJobs runs both jobs at once, and returns the crowd's responses as a share of the other's.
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

	time.Sleep(time.Second / 2) // the first requests find no crowd yet
	crowd.served.Store(0)
	other.served.Store(0)

	for began := time.Now(); share < enough && time.Since(began) < longestCrowd; {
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

	time.Sleep(crowdRequestTakes)
	j.running.Add(-1)
	j.served.Add(1)
}

// work is one client. Its pause after a refusal keeps any crowd below 2,000 refusals a second.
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
