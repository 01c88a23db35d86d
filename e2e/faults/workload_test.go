package faults

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/lockcore"
)

// Workers compete for a few locks with short leases. Holders each keep one lock for the whole round.
const (
	contendedLocks = 4
	workersPerLock = 3
	workerTTL      = lockcore.MinTTL
	holderTTL      = 10 * time.Minute
)

func oneIn(n int) bool { return rand.IntN(n) == 0 }

// pause keeps the load low enough for several trials to run concurrently on a small machine.
func pause() { time.Sleep(10*time.Millisecond + rand.N(400*time.Millisecond)) }

// underLoad runs the clients until during returns.
func (r *round) underLoad(during func()) {
	defer r.clients.Wait()
	defer r.stopping.Store(true)
	for i := range contendedLocks {
		key, credential := newKey("contended"), r.credentials[0]
		if i == 0 {
			credential = r.credentials[1]
		}
		for worker := range workersPerLock {
			r.repeat(func() { r.work(r.newClient(credential, key, workerTTL), worker%len(r.gateways)) })
		}
		r.repeat(func() { r.operate(r.newClient(credential, key, 0)) })
	}
	r.repeat(func() { r.anyHolder().send(history.Renew, r.anyGateway()) })
	r.repeat(func() { r.rival(r.anyHolder()).send(history.Acquire, r.anyGateway()) })
	r.addWaiters()
	r.repeat(r.waitAndGiveUp)
	r.repeat(r.acquireAndRelease)
	r.repeat(func() { r.counter.send(history.Count, r.anyGateway()) })
	during()
}

func (r *round) repeat(step func()) {
	r.clients.Go(func() {
		for pause(); !r.stopping.Load(); pause() {
			if !r.resting.Load() {
				step()
			}
		}
	})
}

// work tries to get a lock, renews it a few times, and usually releases it. It acquires at its home
// gateway, so that a frozen gateway doesn't trap all workers.
func (r *round) work(c client, home int) {
	c.wait = oneIn(4)
	got := c.send(history.Acquire, home)
	if got.Outcome == history.Unknown && !oneIn(4) {
		pause()
		got = c.send(history.Acquire, r.anyGateway())
	}
	if !got.Granted() {
		return
	}
	for pause(); oneIn(2) && !r.stopping.Load(); pause() {
		c.send(history.Renew, r.anyGateway())
	}
	if !oneIn(20) {
		c.send(history.Release, r.anyGateway())
	}
}

// operate acts as an operator: it reads a lock and sometimes force-releases the lease that it saw.
func (r *round) operate(c client) {
	if c.ifMatch = c.send(history.Read, r.anyGateway()).Lease.Token; c.ifMatch != 0 && oneIn(15) {
		c.send(history.ForceRelease, r.anyGateway())
	}
}

// addHolders has many clients concurrently acquire one lock each, and returns the total number of holders. Faults call
// it when new leases are most at risk.
func (r *round) addHolders() int {
	count := 100
	if quick() {
		count = 20
	}
	concurrently(count, r.addHolder)
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.holders)
}

func (r *round) addHolder() {
	if c := r.newClient(r.credentials[0], newKey("held"), holderTTL); c.send(history.Acquire, r.anyGateway()).Granted() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.holders = append(r.holders, c)
	}
}

// amidRequests calls strike in the middle of a burst of requests. The paced clients alone would rarely have a request in flight.
func (r *round) amidRequests(strike func()) {
	const burst = 30
	done := make(chan struct{}, burst)
	for range burst {
		r.clients.Go(func() {
			r.addHolder()
			done <- struct{}{}
		})
	}
	<-done
	strike()
}

func (r *round) anyHolder() client {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.holders[rand.IntN(len(r.holders))]
}

func (r *round) rival(holder client) client {
	return r.newClient(holder.credential, holder.key, holder.ttl)
}

// challengeHolders exposes any lost lease in the history: a rival tries to take each lock, and then the holder renews it.
func (r *round) challengeHolders() {
	for _, holder := range r.holders {
		r.retryUntilDecided(r.rival(holder), history.Acquire)
		r.retryUntilDecided(holder, history.Renew)
	}
}

// acquireAndRelease acquires a long lease through one gateway and releases it through another.
func (r *round) acquireAndRelease() {
	c, home := r.newClient(r.credentials[0], newKey("released"), holderTTL), r.anyGateway()
	if c.send(history.Acquire, home).Granted() && c.send(history.Release, (home+1)%len(r.gateways)).Outcome == history.OK {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.released = append(r.released, c)
	}
}

// readReleased reads each released lock, so that any lease that reappeared shows up in the history.
func (r *round) readReleased() {
	for _, c := range r.released {
		r.retryUntilDecided(r.rival(c), history.Read)
	}
}

// useUpQuota reaches the limit with concurrent requests.
func (r *round) useUpQuota() {
	poll(r.t, "the quota is used up", func() bool {
		concurrently(quota/2, func() { r.counter.send(history.Count, r.anyGateway()) })
		return r.counter.send(history.Count, r.anyGateway()).Outcome == history.OverQuota
	})
}

func concurrently(count int, do func()) {
	var all sync.WaitGroup
	for range count {
		all.Go(do)
	}
	all.Wait()
}
