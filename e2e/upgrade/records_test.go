package upgrade

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

// checkSharedQueue queues waiters on alternating gateways and checks that they get the lock in arrival order.
func checkSharedQueue(t *testing.T, first, second *harness.Gateway) {
	const waiters = 4
	project, owner := uuid.New(), uuid.New()
	clients := []*harness.Client{first.Client(t, project), second.Client(t, project)}
	clients[0].Acquire("key", owner, 600).Granted(http.StatusCreated)

	var all sync.WaitGroup
	tokens := make([]int64, waiters)
	for i := range waiters {
		c := clients[i%2]
		all.Go(func() {
			waiter := uuid.New()
			tokens[i] = c.Do(harness.Acquire("key", waiter, 600).With("Prefer", "wait=55")).Granted(http.StatusCreated).Token
			c.Release("key", waiter).Want(http.StatusNoContent, "")
		})
		clients[0].UntilWaiting("key", i+1)
	}

	clients[0].Release("key", owner).Want(http.StatusNoContent, "")
	all.Wait()
	if !slices.IsSorted(tokens) {
		t.Errorf("the waiters got fencing tokens %v, want them in increasing order", tokens)
	}
}

// checkSharedUsage checks that each gateway reports the combined usage of all the gateways.
func checkSharedUsage(t *testing.T, gateways ...*harness.Gateway) {
	project := uuid.New()
	for _, g := range gateways {
		g.Client(t, project).Read("key").Free()
	}

	want := meter.Counts{LockRequests: int64(len(gateways))}
	for _, by := range []string{"project", "day", "hour", "caller"} {
		testkit.Eventually(t, "all gateways show the same usage by "+by, func() bool {
			agree := true
			for _, g := range gateways { // querying a gateway also makes it flush its own totals
				agree = fixture.UsageTotal(t, g, "--since", "1d", "--by", by, "--project", project.String()) == want && agree
			}
			return agree
		})
	}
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

func checkGatewayList(t *testing.T, gateways ...*harness.Gateway) {
	for _, g := range gateways {
		testkit.Eventually(t, "a gateway lists every gateway, with none marked silent", func() bool {
			var listed []struct{ Silent bool }
			_, body := g.AdminGet("/gateways")
			err := json.Unmarshal([]byte(body), &listed)
			return err == nil && len(listed) == len(gateways) && !strings.Contains(body, `"silent":true`)
		})
	}
}
