package faults

import (
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// postgres is a primary and its synchronous standby. The fields are named for the servers' initial roles.
type postgres struct{ primary, standby *pgtest.Server }

func startPostgres(t *testing.T, d *deployment) {
	primary := pgtest.Start(t)
	d.postgres = postgres{primary, primary.StartStandby(t)}
	primary.WaitForStandby(t, d.protected)
	d.proxy = redistest.StartProxy(t, primary.Addr)
	d.settings["GATEWAY_STORE"] = primary.URLAt(d.proxy.Addr, d.postgres.standby.Addr) + "&connect_timeout=10" // for a busy machine
	d.settings["GATEWAY_POSTGRES_REQUIRE_STANDBY"] = strconv.FormatBool(d.protected)
}

// None of these faults may lose data.
var postgresFaults = slices.Concat(gatewayFaults, networkFaults, []fault{
	{name: "killed", inject: restartPostgres},
	{name: "frozen", inject: freezePostgres},
	{name: "standby-missing", inject: func(r *round) { withoutStandby(r, r.linger) }},
	{name: "failover", final: true, inject: func(r *round) {
		r.amidRequests(r.postgres.primary.Kill)
		promote(r)
	}},
	{name: "lagging-failover-gateways-killed", final: true, inject: func(r *round) {
		withoutStandby(r, r.postgres.primary.Kill)
		r.withoutGateways(func() { promote(r) })
	}},
	{name: "failover-after-canceled-commits", final: true, inject: func(r *round) {
		withoutStandby(r, func() {
			cancelCommits(r)
			r.postgres.primary.Kill()
		})
		promote(r)
	}},
	{name: "two-primaries", final: true, inject: func(r *round) {
		r.amidRequests(func() { promote(r) })
		r.moveGateways(r.postgres.standby.URL())
	}},
})

func restartPostgres(r *round) {
	r.amidRequests(r.postgres.primary.Kill)
	r.linger()
	r.postgres.primary.Restart(r.t)
}

func freezePostgres(r *round) {
	r.amidRequests(func() { r.postgres.primary.Signal(r.t, syscall.SIGSTOP) })
	r.linger()
	r.postgres.primary.Signal(r.t, syscall.SIGCONT)
}

// withoutStandby keeps the standby down until during returns. Meanwhile, clients acquire new locks.
func withoutStandby(r *round, during func()) {
	r.amidRequests(r.postgres.standby.Kill)
	var acquiring sync.WaitGroup
	acquiring.Go(func() { r.addHolders() })
	r.sleep(storeTimeout/4, storeTimeout/2) // short enough that commits are still waiting afterwards
	during()
	acquiring.Wait()
	r.postgres.standby.Restart(r.t)
}

// cancelCommits cancels the commits' wait for the standby. PostgreSQL then reports success with a warning.
func cancelCommits(r *round) {
	for range 20 {
		r.postgres.primary.Exec(r.t, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
		r.sleep(0, 200*time.Millisecond)
	}
}

// promote makes the standby a primary with a standby of its own.
func promote(r *round) {
	r.postgres.standby.Promote(r.t)
	r.postgres.standby.StartStandby(r.t)
}
