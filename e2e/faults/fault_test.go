package faults

import (
	"math/rand/v2"
	"syscall"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// loss is the data that a fault can make the store lose.
type loss int

const (
	nothing     loss = iota
	unusedQuota      // quota that the local store counted in advance
	unconfirmed      // changes that no replica has
	anything
)

// fault is a temporary failure injected during a round.
type fault struct {
	name   string
	inject func(*round) // returns when the store is available again
	loses  loss
	// unrecoverable means that the gateways can't restore the lost data, because they die too or stay on the old primary.
	unrecoverable bool
	// overlaps means that the gateways briefly use two primaries, so the old one's responses are stale.
	overlaps bool
	// skipsQueues means that a release may be decided without the lock's queue, so it doesn't cancel a wait.
	skipsQueues bool
	// floods means that the clients send requests as fast as they can, so no other trial may run at the same time.
	floods bool
	// final means that the servers' roles are different afterwards, so the trial must end.
	final bool
}

// failsOver reports whether another server takes over from the primary. Floods are final but don't fail over.
func (f fault) failsOver() bool { return f.final && !f.floods }

// excuses returns the violations that docs/reference/lock-faults.md allows for this fault.
func (f fault) excuses(s setup) []history.Kind {
	afterAnyLoss := []history.Kind{history.QuotaExceeded, history.RolledBack, history.StillTaken}
	switch {
	case f.loses == nothing && f.skipsQueues:
		return []history.Kind{history.StillTaken}
	case f.loses == nothing, f.loses == unconfirmed && s.confirmed:
		return nil
	case f.loses == unusedQuota:
		return []history.Kind{history.QuotaWasted}
	case f.unrecoverable:
		return append(afterAnyLoss, history.NotLinearizable, history.ReleaseUndone, history.LeaseLost, history.SecondOwner)
	case f.overlaps:
		return append(afterAnyLoss, history.NotLinearizable, history.ReleaseUndone)
	}
	return afterAnyLoss
}

var gatewayFaults = []fault{
	{name: "gateway-killed", inject: restartGateway(syscall.SIGKILL)},
	{name: "gateway-restarted", inject: restartGateway(syscall.SIGTERM)},
	{name: "gateway-frozen", inject: freezeGateway},
	{name: "gateways-killed", inject: func(r *round) { r.withoutGateways(r.linger) }},
}

// The local store is part of its gateway.
var localFaults = []fault{
	{name: "gateway-killed", inject: restartGateway(syscall.SIGKILL), loses: unusedQuota},
	{name: "gateway-restarted", inject: restartGateway(syscall.SIGTERM), loses: unusedQuota},
	{name: "gateway-frozen", inject: freezeGateway},
}

var networkFaults = []fault{
	{name: "requests-cut", inject: disturb(func(p *redistest.Proxy) { p.CutRequest("") })},
	{name: "replies-cut", inject: disturb(func(p *redistest.Proxy) { p.CutReply("") })},
	{name: "replies-late", inject: disturb(func(p *redistest.Proxy) { p.DelayReply("", storeTimeout/2+rand.N(storeTimeout)) })},
}

func restartGateway(signal syscall.Signal) func(*round) {
	return func(r *round) {
		g := r.victim()
		r.amidRequests(func() { g.stop(signal) })
		r.linger()
		g.start()
	}
}

func freezeGateway(r *round) {
	g := r.victim()
	r.amidRequests(func() { g.signal(syscall.SIGSTOP) })
	r.linger()
	g.signal(syscall.SIGCONT)
}

// disturb returns a fault that repeatedly interferes with the connections to the store.
func disturb(once func(*redistest.Proxy)) func(*round) {
	return func(r *round) {
		for range 20 {
			once(r.proxy)
			r.sleep(0, 200*time.Millisecond)
		}
	}
}

func (r *round) victim() *gateway { return r.gateways[r.random.IntN(len(r.gateways))] }

// withoutGateways kills all gateways, calls during, and then restarts them.
func (r *round) withoutGateways(during func()) {
	for _, g := range r.gateways {
		g.stop(syscall.SIGKILL)
	}
	during()
	for _, g := range r.gateways {
		g.start()
	}
}

// moveGateways moves the gateways to another store one at a time, so that both stores are in use for a while.
func (r *round) moveGateways(url string) {
	r.settings["GATEWAY_STORE"] = url
	for _, g := range r.gateways {
		g.stop(syscall.SIGKILL)
		g.start()
		r.linger()
		r.addHolders()
	}
}

// linger keeps a fault active for a random time, sometimes shorter than the store timeout and sometimes longer than a lease.
func (r *round) linger() {
	if quick() {
		r.sleep(storeTimeout, storeTimeout+time.Second)
	} else {
		r.sleep(0, workerTTL+2*time.Second)
	}
}

func (r *round) sleep(shortest, longest time.Duration) {
	time.Sleep(shortest + time.Duration(r.random.Int64N(int64(longest-shortest))))
}
