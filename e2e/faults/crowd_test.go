package faults

import (
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
)

const (
	crowdSize  = 1000
	bystanders = 20
)

// crowd makes many clients wait for one lock, while another project renews short leases.
var crowd = fault{name: "crowd", floods: true, final: true, inject: func(r *round) {
	holder := r.newClient(r.credentials[0], newKey("crowded"), holderTTL)
	r.retryUntilDecided(holder, history.Acquire)

	var isOver atomic.Bool
	var renewing sync.WaitGroup
	for range bystanders {
		c := r.newClient(r.credentials[1], newKey("bystander"), workerTTL)
		r.retryUntilDecided(c, history.Acquire)
		renewing.Go(func() { r.keepRenewing(c, &isOver) })
	}

	var failed atomic.Int64
	concurrently(crowdSize, func() { r.waitInCrowd(r.rival(holder), &failed) })
	isOver.Store(true)
	renewing.Wait()
	if n := failed.Load(); n > 0 {
		r.t.Errorf("%d requests from %d waiters failed, want none", n, crowdSize)
	}
}}

// keepRenewing fails the test unless every renewal succeeds.
func (r *round) keepRenewing(c client, isOver *atomic.Bool) {
	for ; !isOver.Load(); pause() {
		if got := c.send(history.Renew, r.anyGateway()); got.Outcome != history.OK {
			r.t.Errorf("renewing an uncontended lock: got %q after %v, want %q", got.Outcome, got.Received-got.Sent, history.OK)
			return
		}
	}
}

// waitInCrowd waits twice for a held lock and then gives up. There are too many of these requests to record in the history.
func (r *round) waitInCrowd(c client, failed *atomic.Int64) {
	c.wait = true
	for _, op := range []history.Op{history.Acquire, history.Acquire, history.Release} {
		sent := time.Now()
		response, body, err := c.exchange(op, r.gateways[r.anyGateway()].address)
		isRefused := err == nil && response.StatusCode == http.StatusConflict
		if !isRefused && failed.Add(1) == 1 {
			r.t.Errorf("%s from a waiter: got body %s and error %v after %v, want status 409", op, body, err, time.Since(sent))
		}
	}
}
