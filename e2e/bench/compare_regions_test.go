package bench

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

const (
	// regionsApart is the round-trip time between regions. It's long enough that the machine's speed hardly matters.
	regionsApart = 160 * time.Millisecond

	// regionsPolicy has limits that are never reached, but are too low for requests to be counted in blocks.
	regionsPolicy = `
default:
  requests_per_minute: 1000
  caller_requests_per_minute: 1000
  routes: {/limited: {requests_per_minute: 1000}}
routes: {/limited: {auth: optional}}
`
)

// TestCompareRegions prints how many round trips a request takes at a gateway far from the store, and how traffic at such
// gateways affects locks in the store's home region.
func TestCompareRegions(t *testing.T) {
	if !*compare {
		t.Skip("takes three minutes; run it with make compare")
	}

	var columns [][]string
	for _, onPostgres := range []bool{false, true} {
		for _, countsInRegion := range []bool{false, true} {
			t.Run(fmt.Sprintf("postgres=%t,rate_limit_store=%t", onPostgres, countsInRegion), func(t *testing.T) {
				b := newRegionsBench(t, onPostgres, countsInRegion)
				columns = append(columns, append(b.distantRequests(), b.locksAtHome()...))
			})
		}
	}

	printRow("round trips of "+regionsApart.String(), "Redis", "+ rate limits", "PostgreSQL", "+ rate limits")
	for i, name := range []string{
		"forwarded, with a limit per minute", "forwarded, with limits per caller and route", "fenced", "acquire", "release",
		"acquire at home, beside distant traffic", "share of those that fail",
	} {
		var cells []any
		for _, column := range columns {
			cells = append(cells, column[i])
		}
		printRow(name, cells...)
	}
}

// regionsBench has one gateway in the store's region and four in a distant one.
type regionsBench struct {
	t       *testing.T
	home    *harness.Gateway
	distant []*harness.Gateway
}

func newRegionsBench(t *testing.T, onPostgres, countsInRegion bool) regionsBench {
	var url, addr string
	if onPostgres {
		server := pgtest.Start(t)
		url, addr = server.URL(), server.Addr
	} else {
		server := harness.StartVolatileRedis(t)
		url, addr = server.URL(), server.Addr
	}

	atHome := harness.Settings{
		"GATEWAY_STORE": url, "GATEWAY_STORE_TIMEOUT": "2s", "GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_UPSTREAM":    fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", regionsPolicy),
	}
	b := regionsBench{t: t, home: harness.Start(t, atHome)}

	// With the default timeout, the slowest requests would fail instead of showing their round trips.
	far := maps.Clone(atHome)
	far["GATEWAY_STORE"] = strings.Replace(url, addr, relay.Distant(t, addr, regionsApart), 1)
	far["GATEWAY_STORE_TIMEOUT"] = "5s"
	if countsInRegion {
		far["GATEWAY_RATE_LIMIT_STORE"] = harness.StartVolatileRedis(t).URL()
	}
	for range 4 {
		b.distant = append(b.distant, harness.Start(t, far))
	}
	return b
}

// distantRequests returns the median number of round trips for each kind of request, sent one at a time.
func (b regionsBench) distantRequests() (cells []string) {
	const samples = 7
	g := b.distant[0]
	project := uuid.New()
	service := g.Client(b.t, project)
	visitor := g.ClientWith(b.t, g.Mint(b.t, auth.Grant{Kind: auth.Anon, Project: project}))

	var waits [5][]float64
	for range samples {
		owner := uuid.New()
		acquired := service.Acquire("key", owner, 60)
		fence := fmt.Sprint("key=", acquired.Granted(http.StatusCreated).Token)

		for i, r := range []harness.Response{
			service.Do(harness.Get("/page")), visitor.Do(harness.Get("/limited")), service.Do(harness.Get("/page").With("X-Volcano-Fence", fence)),
			acquired, service.Release("key", owner),
		} {
			if r.Status >= http.StatusMultipleChoices {
				b.t.Fatalf("request to a distant gateway: got %v, want a success", r)
			}
			waits[i] = append(waits[i], roundTripsOf(r))
		}
	}

	for _, all := range waits {
		cells = append(cells, fmt.Sprintf("%.1f", median(all)))
	}
	return cells
}

// locksAtHome acquires locks at the home gateway while each distant gateway forwards five requests per second for the same
// project. It returns the acquires' median number of round trips and their failure rate.
func (b regionsBench) locksAtHome() []string {
	const (
		perSecond = 5
		length    = 10 * time.Second
	)
	project := uuid.New()

	var traffic sync.WaitGroup
	defer traffic.Wait()
	for _, g := range b.distant {
		c := g.Client(b.t, project)
		traffic.Go(func() {
			steadily(perSecond, length, func(int) { _, _ = c.Send(harness.Get("/page")) }) // only the locks are measured
		})
	}

	c := b.home.Client(b.t, project)
	responses := make([]harness.Response, perSecond*length/time.Second)
	steadily(perSecond, length, func(i int) {
		var err error
		if responses[i], err = c.Send(harness.Acquire(fmt.Sprint("key-", i), uuid.New(), 60)); err != nil {
			b.t.Error(err)
		}
	})

	var waits []float64
	failed := 0
	for _, r := range responses {
		waits = append(waits, roundTripsOf(r))
		if r.Status != http.StatusCreated {
			failed++
		}
	}
	return []string{fmt.Sprintf("%.1f", median(waits)), fmt.Sprintf("%d %%", 100*failed/len(responses))}
}

func roundTripsOf(r harness.Response) float64 {
	return float64(r.Received.Sub(r.Sent)) / float64(regionsApart)
}
