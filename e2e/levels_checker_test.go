package e2e

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var levelsSeed = flag.Uint64("levels-seed", 1, "random seed for the limits and streams in TestLevels_AdmitTheirLimitAndNoMore")

const (
	estimatedTokens = 100
	maxChatTokens   = 300
	bucketPeriod    = 5 * time.Second
	bucketPermits   = 3 // the concurrent_requests of the customer with a bucket
)

// TestLevels_AdmitTheirLimitAndNoMore checks concurrent_requests and a token bucket against what a streaming API
// observes. The customers always ask for more than their limits allow and abandon a third of their streams, while a
// worker holds a lock. The "crowds" subtests check the converse: a customer can use the permits it has.
func TestLevels_AdmitTheirLimitAndNoMore(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	scenarios := harness.Together(t)
	defer scenarios.Wait()

	scenarios.Run("a cluster", func(t *testing.T) {
		m := startChatModel(t, rand.NewPCG(*levelsSeed, 45), harness.Settings{"GATEWAY_STORE": redistest.StartCluster(t).URL(), "GATEWAY_REDIS_MODE": "cluster"}, 2)
		m.play(func() {})
	})
	scenarios.Run("the local store", func(t *testing.T) {
		startChatModel(t, rand.NewPCG(*levelsSeed, 51), harness.Settings{"GATEWAY_STORE": harness.BoltURL(t)}, 1).play(func() {})
	})
	scenarios.Run("a killed gateway", func(t *testing.T) {
		m := startChatModel(t, rand.NewPCG(*levelsSeed, 52), harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()}, 2)
		m.play(m.killGateway)
	})
	scenarios.Run("Redis restarts", func(t *testing.T) {
		server := redistest.Start(t)
		m := startChatModel(t, rand.NewPCG(*levelsSeed, 50), harness.Settings{"GATEWAY_STORE": server.URL()}, 2)
		m.play(m.failingRedis(server.Kill, func() { server.Restart(t) }))
	})
	scenarios.Run("Redis stalls", func(t *testing.T) {
		server := harness.StartRedis(t)
		m := startChatModel(t, rand.NewPCG(*levelsSeed, 48), harness.Settings{"GATEWAY_STORE": server.URL()}, 2)
		m.play(m.failingRedis(func() { server.Signal(t, syscall.SIGSTOP) }, func() { server.Signal(t, syscall.SIGCONT) }))
	})

	// These subtests are CPU-intensive, so they run sequentially.
	scenarios.Run("crowds", func(t *testing.T) {
		t.Run("the local store", func(t *testing.T) {
			checkPermitCrowds(t, rand.NewPCG(*levelsSeed, 58), harness.Settings{"GATEWAY_STORE": harness.BoltURL(t)}, 1, minPermitUse)
		})
		t.Run("PostgreSQL", func(t *testing.T) {
			checkPermitCrowds(t, rand.NewPCG(*levelsSeed, 53), harness.Settings{"GATEWAY_STORE": pgtest.Start(t).URL()}, 1, minPermitUse)
		})
		t.Run("Redis, one gateway", func(t *testing.T) {
			checkPermitCrowds(t, rand.NewPCG(*levelsSeed, 61), harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()}, 1, minPermitUseOnRedis)
		})
		t.Run("Redis, two gateways", func(t *testing.T) {
			checkPermitCrowds(t, rand.NewPCG(*levelsSeed, 62), harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()}, 2, minPermitUse)
		})
	})
}

// chatModel is an API that streams tokens and reports the token count at the end.
type chatModel struct {
	t         *testing.T
	random    *rand.Rand
	gateways  []*harness.Gateway
	byPermits *chatCustomer // the customer limited by concurrent_requests
	byBucket  *chatCustomer // the customer limited by its token bucket
	bucket    int64         // size of that bucket
	closed    chan struct{}

	mu     sync.Mutex       // also guards both customers
	killed *harness.Gateway // may be nil
	faults []timeSpan       // periods when Redis was failing or recovering
}

// chatCustomer is a customer of the model.
type chatCustomer struct {
	project uuid.UUID
	permits int
	clients []*harness.Client

	running  int
	arrivals []arrival
	tokens   int64 // total for all completed streams
}

// arrival is a request at the API.
type arrival struct {
	at      time.Time
	running int // the customer's in-flight requests, including this one
	tokens  int64
}

func startChatModel(t *testing.T, source rand.Source, s harness.Settings, gateways int) *chatModel {
	m := &chatModel{t: t, random: rand.New(source), closed: make(chan struct{})}
	m.byPermits = &chatCustomer{project: uuid.New(), permits: 3 + m.random.IntN(3)}
	m.byBucket = &chatCustomer{project: uuid.New(), permits: bucketPermits}
	m.bucket = 1000 + m.random.Int64N(500)

	api := httptest.NewServer(m)
	t.Cleanup(api.Close)
	s["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	s["GATEWAY_UPSTREAM"] = api.URL
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", fmt.Sprintf(`
routes: {/: {auth: required, cost: %d, cost_field: total_tokens}}
unlisted_projects: allow
projects:
  %s: {concurrent_requests: %d}
  %s: {concurrent_requests: %d, credits_per_5s: %d, requests_per_minute: 100000}
`, estimatedTokens, m.byPermits.project, m.byPermits.permits, m.byBucket.project, bucketPermits, m.bucket))

	for range gateways {
		g := harness.Start(t, s)
		m.gateways = append(m.gateways, g)
		for _, p := range []*chatCustomer{m.byPermits, m.byBucket} {
			p.clients = append(p.clients, g.Client(t, p.project))
		}
	}
	return m
}

func (m *chatModel) update(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// ServeHTTP streams for as long as the query says, unless the gateway cancels the request.
func (m *chatModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	tokens, _ := strconv.ParseInt(r.FormValue("tokens"), 10, 64)
	takes, _ := time.ParseDuration(r.FormValue("takes"))
	p := m.byPermits
	if r.Header.Get("X-Volcano-Project-Id") == m.byBucket.project.String() {
		p = m.byBucket
	}

	m.update(func() {
		p.running++
		p.arrivals = append(p.arrivals, arrival{time.Now(), p.running, tokens})
	})
	_, _ = io.WriteString(w, "data: {\"text\": \"Once\"}\n\n")
	_ = http.NewResponseController(w).Flush()

	select {
	case <-time.After(takes):
	case <-m.closed:
	case <-r.Context().Done():
	}

	m.update(func() {
		p.running--
		if r.Context().Err() == nil {
			p.tokens += tokens
		}
	})
	_, _ = fmt.Fprintf(w, "data: {\"usage\": {\"total_tokens\": %d}}\n\n", tokens)
}

// prompt sends one request after another, until the model closes.
func (m *chatModel) prompt(p *chatCustomer, random *rand.Rand, durations []time.Duration) {
	for {
		select {
		case <-m.closed:
			return
		case <-time.After(time.Duration(50+random.IntN(300)) * time.Millisecond):
		}

		c := oneOf(random, p.clients...)
		path := fmt.Sprintf("/chat?tokens=%d&takes=%v", 1+random.IntN(maxChatTokens), oneOf(random, durations...))
		request, _ := c.HTTPRequest(harness.Get(path))
		response, err := c.HTTP.Do(request)
		if err != nil { // the gateway was killed
			continue
		}

		if status := response.StatusCode; status != http.StatusOK && status != http.StatusTooManyRequests {
			m.t.Errorf("a request got %d, want 200 or 429", status)
		}
		if hangsUp := random.IntN(3) == 0; !hangsUp {
			_, _ = io.Copy(io.Discard, response.Body)
		}
		_ = response.Body.Close()
	}
}

// killGateway kills the first gateway, which cancels its in-flight requests at the API.
func (m *chatModel) killGateway() {
	m.update(func() { m.killed = m.gateways[0] })
	m.gateways[0].Kill()
}

// failingRedis returns a fault that calls fail, waits a few seconds, and then calls heal.
func (m *chatModel) failingRedis(fail, heal func()) func() {
	return func() {
		began := time.Now()
		fail()
		time.Sleep(4 * time.Second)
		heal()
		m.faults = append(m.faults, timeSpan{began, time.Now().Add(healingTime)})
	}
}

// play runs the customers' traffic before and after a fault, then checks what the API observed.
func (m *chatModel) play(fault func()) {
	worker := m.gateways[len(m.gateways)-1].Client(m.t, m.byPermits.project)
	token := uuid.New()
	worker.Acquire("job", token, 300).Want(http.StatusCreated, "")

	// The longest streams outlast a reservation.
	short := []time.Duration{0, 200 * time.Millisecond, 500 * time.Millisecond}
	mixed := append(slices.Repeat(short, 6), 2*time.Second, 13*time.Second)
	var working sync.WaitGroup
	for i := range 12 {
		random := rand.New(rand.NewPCG(m.random.Uint64(), 0))
		if i < 8 {
			working.Go(func() { m.prompt(m.byPermits, random, mixed) })
		} else {
			working.Go(func() { m.prompt(m.byBucket, random, short) })
		}
	}
	stop := sync.OnceFunc(func() {
		close(m.closed)
		working.Wait()
	})
	defer stop()

	time.Sleep(5*time.Second + time.Duration(m.random.Int64N(int64(3*time.Second))))
	fault()
	time.Sleep(healingTime)
	healed := time.Now()
	time.Sleep(10 * time.Second)
	testkit.Eventually(m.t, "a customer has all of its permits again", func() (hasAll bool) {
		m.update(func() {
			hasAll = slices.ContainsFunc(m.byPermits.arrivals, func(a arrival) bool { return a.at.After(healed) && a.running == m.byPermits.permits })
		})
		return hasAll
	})
	stop()

	worker.Renew("job", token, 300).Want(http.StatusOK, "")
	m.check(healed)
}

func (m *chatModel) check(healed time.Time) {
	testkit.Eventually(m.t, "the abandoned streams have ended", func() (isIdle bool) {
		m.update(func() { isIdle = m.byPermits.running+m.byBucket.running == 0 })
		return isIdle
	})

	exemptions := slices.Concat(m.faults, suspensionsOf(m.gateways))
	m.checkPermits(m.byPermits, exemptions)
	m.checkPermits(m.byBucket, exemptions)
	m.checkBucket(exemptions, healed)

	if m.killed == nil { // a killed gateway loses its last usage
		want := fmt.Sprint(map[uuid.UUID]int64{m.byPermits.project: m.byPermits.tokens, m.byBucket.project: m.byBucket.tokens})
		bill := func() string {
			credits, _ := fixture.CreditsBilled(m.t, m.gateways[0])
			return fmt.Sprint(credits)
		}
		if got := testkit.Await(want, bill); got != want {
			m.t.Errorf("the bill is %s, want the API's count of tokens: %s", got, want)
		}
	}
}

func isExempt(at time.Time, exemptions []timeSpan) bool {
	return slices.ContainsFunc(exemptions, func(s timeSpan) bool { return s.has(at) })
}

// checkPermits checks that the customer never exceeded its limit. While Redis isn't counting, each gateway may admit up
// to the full limit.
func (m *chatModel) checkPermits(p *chatCustomer, exemptions []timeSpan) {
	most := 0
	for _, a := range p.arrivals {
		allowed := p.permits
		if isExempt(a.at, exemptions) {
			allowed *= len(m.gateways)
		}
		if a.running > allowed {
			m.t.Errorf("at %v, the API had %d requests of a customer with a limit of %d; exempt periods: %v", a.at, a.running, p.permits, exemptions)
			return
		}
		most = max(most, a.running)
	}
	m.t.Logf("a limit of %d: %d requests, and at most %d concurrent", p.permits, len(p.arrivals), most)
}

// checkBucket compares the tokens requested in every interval outside the exempt periods with what the bucket could
// supply.
func (m *chatModel) checkBucket(exemptions []timeSpan, healed time.Time) {
	// The bucket admits requests based on estimates. So allow extra for the actual tokens of the last requests in an
	// interval, and for refunds to requests that were in flight when it began.
	const unknown = bucketPermits * (maxChatTokens + estimatedTokens)
	refill := func(span time.Duration) int64 { return m.bucket * int64(span) / int64(bucketPeriod) }

	arrivals := m.byBucket.arrivals
	for first := range arrivals {
		var tokens int64
		for _, a := range arrivals[first:] {
			if isExempt(a.at, exemptions) {
				break
			}

			tokens += a.tokens
			span := a.at.Sub(arrivals[first].at)
			if tokens > m.bucket+refill(span)+unknown {
				m.t.Errorf("in the %v until %v, the API got requests for %d tokens, although the bucket allows %d per %v", span, a.at, tokens, m.bucket, bucketPeriod)
				return
			}
		}
	}

	var afterwards int64
	for _, a := range arrivals {
		if a.at.After(healed) {
			afterwards += a.tokens
		}
	}
	if least := refill(10*time.Second) / 2; afterwards < least {
		m.t.Errorf("once the fault was over, the customer got %d tokens, want at least half of ten seconds' refill: %d", afterwards, least)
	}
}
