package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	meter "github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

// shareALine lets clients line up at both gateways in turn, and checks that they're served in that order.
func shareALine(t *testing.T, first, second *gateway) {
	const waiters = 4
	project, owner := uuid.New(), uuid.New()
	clients := []*client{first.client(t, project), second.client(t, project)}
	clients[0].acquire("key", owner, 600).granted(http.StatusCreated)

	var all sync.WaitGroup
	tokens := make([]int64, waiters)
	for i := range waiters {
		c := clients[i%2]
		all.Go(func() {
			waiter := uuid.New()
			tokens[i] = c.do(acquire("key", waiter, 600).with("Prefer", "wait=55")).granted(http.StatusCreated).Token
			c.release("key", waiter).want(http.StatusNoContent, "")
		})
		clients[0].untilWaiting("key", i+1)
	}

	clients[0].release("key", owner).want(http.StatusNoContent, "")
	all.Wait()
	if !slices.IsSorted(tokens) {
		t.Errorf("the waiters got the fencing tokens %v", tokens)
	}
}

// shareUsage checks that each gateway shows the sum of what all have served.
func shareUsage(t *testing.T, gateways ...*gateway) {
	project := uuid.New()
	for _, g := range gateways {
		g.client(t, project).read("key").free()
	}

	want := meter.Counts{LockRequests: int64(len(gateways))}
	for _, by := range []string{"project", "day", "hour", "caller"} {
		testkit.Eventually(t, "all gateways show the same usage by "+by, func() bool {
			agree := true
			for _, g := range gateways { // asking a gateway also makes it write its own sums
				agree = g.usageTotal(t, "--since", "1d", "--by", by, "--project", project.String()) == want && agree
			}
			return agree
		})
	}
}

// shareTheJobs starts a watched job at each gateway, and checks that each lists all.
func shareTheJobs(t *testing.T, gateways ...*gateway) {
	project := uuid.New()
	for i, g := range gateways {
		c, name, owner := g.client(t, project), fmt.Sprint("job-", i), uuid.New()
		c.do(acquire(name, owner, 60).with(jobHeader, "start; overdue=3600")).want(http.StatusCreated, "")
		c.do(release(name, owner).with(jobHeader, aSuccess)).want(http.StatusNoContent, "")
	}

	for _, g := range gateways {
		testkit.Eventually(t, "a gateway lists the successes of all jobs", func() bool {
			_, listed := g.adminGet("/jobs")
			return strings.Count(listed, `"last_success":{`) == len(gateways)
		})
	}
}

func listEachOther(t *testing.T, gateways ...*gateway) {
	for _, g := range gateways {
		testkit.Eventually(t, "a gateway lists all, and none as silent", func() bool {
			var listed []struct{ Silent bool }
			_, body := g.adminGet("/gateways")
			err := json.Unmarshal([]byte(body), &listed)
			return err == nil && len(listed) == len(gateways) && !strings.Contains(body, `"silent":true`)
		})
	}
}
