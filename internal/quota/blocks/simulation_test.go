package blocks

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func TestSimulation(t *testing.T) { simulateSeeds(t, 0, 12) }

func TestSimulation_ManySeeds(t *testing.T) {
	testkit.Long(t)
	simulateSeeds(t, 12, 300)
}

func simulateSeeds(t *testing.T, from, to uint64) {
	for seed := from; seed < to; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { newSimulation(t, seed).run() })
		})
	}
}

const (
	clientsPerGateway = 3
	burst             = 4 * time.Second // the store's clock crosses a minute boundary within this time
)

// simulation runs gateways that share a store over an unreliable network and tracks the requests in each window.
type simulation struct {
	t        *testing.T
	store    *ruleStore
	limit    int64
	gateways []store.Store

	mu           sync.Mutex
	random       *rand.Rand
	longestDelay time.Duration // maximum delay of one message
	lossPercent  int
	admitted     map[int64]int64 // admitted requests, keyed by the window's end in Unix seconds
	lost         map[int64]int64 // requests counted but wasted because a message was lost, keyed the same way
}

func newSimulation(t *testing.T, seed uint64) *simulation {
	random := rand.New(rand.NewPCG(seed, 0))
	s := &simulation{t: t, random: random, admitted: map[int64]int64{}, lost: map[int64]int64{}}
	s.limit = 2000 + random.Int64N(8000)
	s.longestDelay = []time.Duration{time.Millisecond, 10 * time.Millisecond, 100 * time.Millisecond}[seed%3]
	s.lossPercent = []int{0, 3}[seed%2]

	skew := time.Duration(random.IntN(2000)-1000) * time.Minute
	s.store = &ruleStore{offset: skew - s.below(burst)} // a synctest bubble starts on a minute boundary
	for range 1 + random.IntN(20) {
		s.gateways = append(s.gateways, failfast.NewDenyCache(open(t, link(s.call))))
	}
	return s
}

func (s *simulation) below(d time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.random.Int64N(int64(d)))
}

// travel delays a message and reports whether it arrived.
func (s *simulation) travel() bool {
	time.Sleep(1 + s.below(s.longestDelay))
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.random.IntN(100) >= s.lossPercent
}

func (s *simulation) book(books map[int64]int64, reset time.Time, requests int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	books[reset.Unix()] += requests
}

// booked returns the number of requests admitted or lost in the window that ends at reset.
func (s *simulation) booked(reset time.Time) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.admitted[reset.Unix()] + s.lost[reset.Unix()]
}

// call simulates a round trip from a gateway to the store. Either message can be lost.
func (s *simulation) call(charge ratelimit.Charge) (store.Decision, error) {
	if !s.travel() {
		s.book(s.lost, charge.CountedIn.Add(ratelimit.Length), charge.Unused)
		return store.Decision{}, store.ErrUnknown
	}

	d, _ := s.store.Decide(context.Background(), charge, lockcore.Command{})
	if !d.Quota.Admitted {
		s.checkRefusal(d)
	}

	if !s.travel() {
		if d.Quota.Admitted && charge.Unused == 0 {
			s.book(s.lost, d.Quota.Reset, 1+d.Quota.Ahead)
		}
		return store.Decision{}, store.ErrUnknown
	}
	return d, nil
}

// checkRefusal checks that the store didn't refuse a request too far below the limit. Each gateway may account for a
// shortfall of a thousandth of the limit plus its in-flight replies.
func (s *simulation) checkRefusal(d store.Decision) {
	allowed := int64(len(s.gateways)) * (s.limit/1000 + clientsPerGateway)
	if missing := s.limit - s.booked(d.Quota.Reset); missing > allowed {
		s.t.Errorf("the store refused while %d requests short of the limit, want a shortfall of at most %d", missing, allowed)
	}
}

// request sends one request and reports whether it was admitted.
func (s *simulation) request(gateway store.Store) bool {
	began := s.store.now()
	d, err := gateway.Decide(context.Background(), forwarded(s.limit), lockcore.Command{})
	if err != nil || !d.Quota.Admitted {
		return false
	}

	if !began.Before(d.Quota.Reset) {
		s.t.Errorf("a request sent at %v was admitted in the window that ended at %v", began, d.Quota.Reset)
	}
	s.book(s.admitted, d.Quota.Reset, 1)
	return true
}

// load sends requests to a gateway for a while. Afterward, some gateways shut down and the rest go idle.
func (s *simulation) load(gateway store.Store, pause time.Duration, mayStop bool) {
	end := time.Now().Add(burst/2 + s.below(burst))
	var clients sync.WaitGroup
	for range clientsPerGateway {
		clients.Go(func() {
			for time.Now().Before(end) {
				s.request(gateway)
				time.Sleep(s.below(2 * pause))
			}
		})
	}
	clients.Wait()

	if mayStop && s.below(2) == 0 {
		_ = gateway.Close() // closing a link can't fail
	}
}

func (s *simulation) run() {
	demand := s.limit + int64(s.below(time.Duration(2*s.limit))) // requests the burst would send if there were no latency
	pause := burst * time.Duration(len(s.gateways)*clientsPerGateway) / time.Duration(demand)
	var all sync.WaitGroup
	for i, gateway := range s.gateways {
		all.Go(func() { s.load(gateway, pause, i > 0) })
	}
	all.Wait()

	time.Sleep(3 * time.Second)
	synctest.Wait()
	reset := ratelimit.WindowStart(s.store.now()).Add(ratelimit.Length)
	peeked, _ := s.store.Decide(context.Background(), ratelimit.Charge{}, lockcore.Command{})
	if booked := s.booked(reset); peeked.Quota.Used != booked {
		s.t.Errorf("after three idle seconds, the store has counted %d requests, want %d", peeked.Quota.Used, booked)
	}

	s.lossPercent = 0
	s.longestDelay = time.Millisecond
	for admitted := true; admitted; {
		admitted = s.request(s.gateways[0])
	}
	if booked := s.booked(reset); booked != s.limit {
		s.t.Errorf("the remaining gateway started refusing after %d requests, want %d", booked, s.limit)
	}
	for end, admitted := range s.admitted {
		if admitted > s.limit {
			s.t.Errorf("%d requests were admitted in the window that ended at %d, want at most %d", admitted, end, s.limit)
		}
	}
}
