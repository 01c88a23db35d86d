package faults

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	burstSize        = 16 // concurrent requests per gateway; more than the size of any pool
	postgresPoolSize = 5  // two connections for decisions and three for maintenance
)

// fillPools makes each gateway open its maximum number of connections to the store's primary. After a failover, the
// gateway has to discard all of them, so it may take longer to recover than one that has just started.
//
// Lock requests alone don't fill a pool, because they share a few batches. Requests for the console's lock page do,
// because each one reads the lock's queue on its own connection.
func (r *round) fillPools() {
	began := time.Now()
	for i, g := range r.gateways {
		switch {
		case g.binary != harness.Binary(): // another version may have different pools, pages and metrics
		case r.redis != nil:
			r.fillRedisPool(i)
		default:
			r.fillPostgresPools(i)
		}
	}
	r.t.Logf("filled the pools in %.1f s", time.Since(began).Seconds())
}

// fillRedisPool sends bursts until a command has to wait for a connection. The gateway's connection count wouldn't show
// that the pool is full, because it includes other pools and, in a cluster, other shards.
func (r *round) fillRedisPool(gateway int) {
	const waits = "gateway_redis_pool_waits_total"
	before := r.metric(gateway, waits)
	poll(r.t, "a burst makes gateway "+strconv.Itoa(gateway)+" wait for a connection to Redis", func() bool {
		r.burst(gateway, mainProject, burstSize)
		return r.metric(gateway, waits) > before
	})
}

// fillPostgresPools sends bursts until the gateway reports that both of its pools are full.
func (r *round) fillPostgresPools(gateway int) {
	session := r.postgres.primary.Connect(r.t)
	defer session.Close(r.t.Context()) //nolint:errcheck // it changed nothing
	exec := func(sql string) {
		_, err := session.Exec(r.t.Context(), sql)
		must(r.t, err)
	}

	got := testkit.Await(postgresPoolSize, func() int {
		// A gateway opens its second connection for decisions only if a request arrives while requests for two other
		// projects are waiting for row locks.
		var blocked sync.WaitGroup
		exec("BEGIN; SELECT FROM gateway_locks.projects WHERE id IN ('" + mainProject.String() + "', '" + otherProject.String() + "') ORDER BY id FOR UPDATE")
		blocked.Go(func() { r.burst(gateway, mainProject, postgresPoolSize) })
		blocked.Go(func() { r.burst(gateway, otherProject, 1) })
		time.Sleep(storeTimeout / 10) // long enough for the gateway to set those requests aside
		r.adminGet(gateway, "/readyz")
		exec("ROLLBACK")
		blocked.Wait()
		return r.metric(gateway, "gateway_postgres_connections")
	})
	if got != postgresPoolSize {
		r.t.Fatalf("after a minute of bursts: gateway %d has %d connections to PostgreSQL, want %d", gateway, got, postgresPoolSize)
	}
}

// burst sends concurrent requests for the console page of one of a project's locks.
func (r *round) burst(gateway int, project uuid.UUID, size int) {
	concurrently(size, func() { r.adminGet(gateway, "/projects/"+project.String()+"/locks/burst") })
}

// metric returns the value of an unlabeled metric on a gateway.
func (r *round) metric(gateway int, name string) (value int) {
	poll(r.t, "gateway "+strconv.Itoa(gateway)+" reports "+name, func() bool {
		_, rest, _ := strings.Cut(r.adminGet(gateway, "/metrics"), "\n"+name+" ")
		text, _, _ := strings.Cut(rest, "\n")
		var err error
		value, err = strconv.Atoi(text)
		return err == nil
	})
	return value
}

// adminGet returns the body of a response from a gateway's admin listener, or "" if there was none.
func (r *round) adminGet(gateway int, path string) string {
	request, err := http.NewRequestWithContext(r.t.Context(), http.MethodGet, "http://"+r.gateways[gateway].admin+path, nil)
	if err != nil {
		return ""
	}
	response, err := r.http.Do(request)
	if err != nil {
		return ""
	}
	defer response.Body.Close() //nolint:errcheck // it was only read
	body, _ := io.ReadAll(response.Body)
	return string(body)
}
