package faults

import (
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/health"
)

// lagNoticed is the longest time for which, by the manual, a gateway refuses lock requests while the replicas lag.
const lagNoticed = 10 * time.Second

// lagThenFallSilent makes both replicas keep reporting while they apply nothing. Locks must go on, with a notice. The
// replicas then fall silent, which may be a partition, so the primary must grant nothing.
//
// Only one client per gateway sends requests while they fail, because hundreds of unknown outcomes make a history too
// complex to check.
func lagThenFallSilent(r *round) {
	defer r.resting.Store(false)

	r.keepsHolders(func() {
		r.resting.Store(true)
		r.pauseReplicas()

		var clients sync.WaitGroup
		deadline := time.Now().Add(lagNoticed)
		for i := range r.gateways {
			clients.Go(func() {
				for !r.grantsNewLock(i) && time.Now().Before(deadline) {
					pause()
				}
			})
		}
		clients.Wait()
		r.untilLagNotice()

		r.resting.Store(false)
		time.Sleep(shortTTL)
	})

	r.resting.Store(true)
	r.silenceLaggingReplicas()
}

// lagWhileQuiet is like lagThenFallSilent, but each gateway has to notice the lag after a single request. So does a
// gateway that restarts during the lag.
func lagWhileQuiet(r *round) {
	r.untilConfirming()
	r.resting.Store(true)
	defer r.resting.Store(false)

	r.pauseReplicas()
	r.wantNoGrants("right after the replicas fell behind")
	r.wantGrantsAfterRest("after its first refusal")

	restarted := r.random.IntN(len(r.gateways))
	r.gateways[restarted].stop(syscall.SIGKILL)
	r.gateways[restarted].start()
	r.grantsNewLock(restarted)
	r.wantGrantsAfterRest("after a gateway restarted")

	r.untilLagNotice()
	r.silenceLaggingReplicas()
}

func (r *round) pauseReplicas() {
	for _, replica := range r.redis.replicas {
		r.redis.do(replica, "client", "pause", time.Hour.Milliseconds(), "write")
	}
}

func (r *round) grantsNewLock(gateway int) bool {
	return r.newClient(r.credentials[0], newKey("lagging"), holderTTL).send(history.Acquire, gateway).Granted()
}

// wantGrantsAfterRest sends nothing for lagNoticed, and then expects every gateway to grant a lock at the first attempt.
func (r *round) wantGrantsAfterRest(when string) {
	time.Sleep(lagNoticed)
	for i := range r.gateways {
		if !r.grantsNewLock(i) {
			r.t.Errorf("acquire at gateway %d, %v %s: got no lock, want one although the replicas lag", i, lagNoticed, when)
		}
	}
}

func (r *round) untilLagNotice() {
	poll(r.t, "a notice says that the replicas are far behind", func() bool {
		notices, _ := r.statusChecker.read(r.t.Context(), 0)
		return slices.ContainsFunc(notices, func(n health.Notice) bool { return strings.Contains(n.Title, "replicas are far behind") })
	})
}

// silenceLaggingReplicas freezes the replicas, expects no grants, and then lets them catch up.
func (r *round) silenceLaggingReplicas() {
	for _, replica := range r.redis.replicas {
		replica.Signal(r.t, syscall.SIGSTOP)
	}
	time.Sleep(silenceNoticed)
	r.wantNoGrants("after the lagging replicas fell silent")

	for _, replica := range r.redis.replicas {
		replica.Signal(r.t, syscall.SIGCONT)
		r.redis.do(replica, "client", "unpause")
	}
}
