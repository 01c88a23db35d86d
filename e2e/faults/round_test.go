package faults

import (
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit"
)

// round is one fault, with the clients that run before, during and after it.
type round struct {
	*deployment
	t             *testing.T
	random        *rand.Rand // only for the fault, because clients would use it in a nondeterministic order
	start         time.Time
	http          *http.Client
	statusChecker *statusChecker

	credentials [2]string // for mainProject and otherProject
	counter     client    // belongs to a new project with a small quota
	clients     sync.WaitGroup
	served      []*atomic.Int64 // number of times each waiter got the lock
	stopping    atomic.Bool
	resting     atomic.Bool // pauses the clients, for faults that traffic would help the gateways notice

	began, ended time.Duration // when the fault began and ended
	resumed      time.Duration // when every gateway had granted a lock again

	mu       sync.Mutex
	history  history.History
	holders  []client
	released []client // owners of released leases that would otherwise have outlasted the round
}

func newRound(t *testing.T, d *deployment, random *rand.Rand) *round {
	// Round(0) strips the monotonic reading, so requests are timed by the wall clock, like the store's expiry times.
	// The two clocks drift apart while a virtual machine corrects its time.
	start := time.Now().Round(0)

	r := &round{deployment: d, t: t, random: random, start: start, statusChecker: newStatusChecker(t, d)}
	r.http = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 100}, Timeout: 20 * time.Second}
	r.credentials = [2]string{r.mint(mainProject), r.mint(otherProject)}
	return r
}

// runRound runs the clients through one fault and returns the finished round.
func runRound(t *testing.T, d *deployment, f fault, random *rand.Rand) *round {
	r := newRound(t, d, random)
	defer r.http.CloseIdleConnections()
	r.counter = r.newClient(r.mint(uuid.New()), "quota", 0)
	defer r.saveIfFailed(f)

	if d.redis != nil {
		d.redis.untilReplicated()
	}
	if !r.grantsWithin(time.Minute) {
		t.Fatal("before the fault: not every gateway granted locks in time")
	}
	testkit.Eventually(t, "at least one holder has a lock", func() bool { return r.addHolders() > 0 })
	if f.failsOver() {
		r.fillPools()
	}
	granting := false
	r.underLoad(func() {
		defer r.statusChecker.watch(r.resting.Load)()
		r.sleep(time.Second/2, time.Second)
		r.began = time.Since(r.start)
		f.inject(r)
		r.ended = time.Since(r.start)
		r.statusChecker.setHealthy(true)
		granting = r.grantsWithin(r.longestProbing())
		r.resumed = time.Since(r.start)
		r.sleep(time.Second/2, time.Second)
		if granting {
			r.untilAllServed()
		}
	})
	if granting { // otherwise the checker reports the pause
		r.challengeHolders()
		r.readReleased()
		r.useUpQuota()
	}
	return r
}

func (r *round) mint(project uuid.UUID) string {
	credential, err := auth.Mint([]byte(r.settings["GATEWAY_JWT_SECRET"]), auth.Grant{Kind: auth.ServiceRole, Project: project, IssuedAt: r.start, Permissions: []string{"*"}})
	must(r.t, err)
	return credential
}

func (r *round) newClient(credential, key string, ttl time.Duration) client {
	return client{round: r, credential: credential, key: key, token: uuid.New(), ttl: ttl}
}

// newKey returns the key of a lock that hasn't been used.
func newKey(purpose string) string { return purpose + "-" + uuid.NewString()[24:] }

func (r *round) record(request history.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history = append(r.history, request)
}

func (r *round) anyGateway() int { return rand.IntN(len(r.gateways)) }

// grantsWithin reports whether every gateway grants locks to both projects within limit.
func (r *round) grantsWithin(limit time.Duration) bool {
	deadline := time.Now().Add(limit)
	for i := range r.gateways {
		for _, credential := range r.credentials {
			for !r.newClient(credential, newKey("probe"), workerTTL).send(history.Acquire, i).Granted() {
				if time.Now().After(deadline) {
					return false
				}
				time.Sleep(100 * time.Millisecond)
			}
		}
	}
	return true
}

// retryUntilDecided retries a request until the store decides it.
func (r *round) retryUntilDecided(c client, op history.Op) {
	poll(r.t, "the store decides a request", func() bool { return c.send(op, r.anyGateway()).Decided() })
}

// poll is like testkit.Eventually, but polls more slowly, for conditions that put load on a server.
func poll(t *testing.T, what string, condition func() bool) {
	t.Helper()
	testkit.Eventually(t, what, func() bool {
		met := condition()
		if !met {
			time.Sleep(100 * time.Millisecond)
		}
		return met
	})
}
