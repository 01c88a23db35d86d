package faults

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/health"
)

// lagThenFallSilent makes both replicas keep reporting while they apply nothing. Locks must go on, with a notice. The
// replicas then fall silent, which may be a partition, so the primary must grant nothing.
//
// The other clients rest while requests fail, because hundreds of unknown outcomes make a history too complex to check.
func lagThenFallSilent(r *round) {
	defer r.resting.Store(false)

	r.keepsHolders(func() {
		r.resting.Store(true)
		for _, replica := range r.redis.replicas {
			r.redis.do(replica, "client", "pause", time.Hour.Milliseconds(), "write")
		}
		poll(r.t, "a notice says that the replicas are far behind", func() bool {
			notices, _ := r.statusChecker.read(r.t.Context(), 0)
			return slices.ContainsFunc(notices, func(n health.Notice) bool { return strings.Contains(n.Title, "replicas are far behind") })
		})

		r.resting.Store(false)
		time.Sleep(shortTTL)
	})

	r.resting.Store(true)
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
