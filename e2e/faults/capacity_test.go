package faults

import (
	"flag"
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

var floodSize = flag.Int("flood", 100_000, "number of requests in the redis-small/flood fault")

// startSmallRedis imitates a provider's smallest Redis plan, which hides its memory limit and evicts leases when it's exceeded.
func startSmallRedis(t *testing.T, d *deployment) {
	d.redis = &shard{t: t, primary: redistest.Start(t, "--maxmemory", "30mb", "--maxmemory-policy", "volatile-lru", "--appendonly", "no")}
	d.settings["GATEWAY_STORE"] = "redis://" + relay.HideLimit(t, d.redis.primary.Addr)
}

var smallRedisFaults = []fault{
	{name: "flood", floods: true, final: true, inject: func(r *round) {
		r.flood(*floodSize)
		info := r.redis.primary.Client(r.t).InfoMap(r.t.Context())
		if evicted := info.Item("Stats", "evicted_keys"); evicted != "0" {
			r.t.Errorf("Redis evicted %s keys during the flood, want 0", evicted)
		}
		r.t.Logf("%d requests; Redis used at most %s", *floodSize, info.Item("Memory", "used_memory_peak_human"))
	}},
	// Locks work again only if the audit history frees some memory.
	{name: "full", floods: true, final: true, inject: func(r *round) {
		r.flood(10_000)
		time.Sleep(2 * time.Second) // until the events are written
		used, err := strconv.Atoi(r.redis.primary.Client(r.t).InfoMap(r.t.Context()).Item("Memory", "used_memory"))
		must(r.t, err)
		r.redis.do(r.redis.primary, "config", "set", "maxmemory-policy", "noeviction")
		r.redis.do(r.redis.primary, "config", "set", "maxmemory", used-1<<20)
	}},
}

func startSmallPostgres(t *testing.T, d *deployment) {
	d.postgres = postgres{primary: pgtest.Start(t)}
	d.settings["GATEWAY_STORE"] = d.postgres.primary.URL() + "&connect_timeout=10" // for a busy machine
}

// quotaTrigger refuses leases while the database is too large, as a provider's limit does.
const quotaTrigger = `CREATE FUNCTION public.no_room() RETURNS trigger LANGUAGE plpgsql AS
	'BEGIN IF pg_database_size(current_database()) > %d THEN RAISE disk_full; END IF; RETURN NULL; END';
	CREATE TRIGGER no_room BEFORE INSERT ON gateway_locks.leases EXECUTE FUNCTION public.no_room()`

var smallPostgresFaults = []fault{
	{name: "full", skipsQueues: true, floods: true, final: true, inject: func(r *round) {
		r.flood(10_000)
		time.Sleep(2 * time.Second) // until the events are written
		var size int64
		must(r.t, r.postgres.primary.Connect(r.t).QueryRow(r.t.Context(), "SELECT pg_database_size(current_database())").Scan(&size))
		r.postgres.primary.Exec(r.t, fmt.Sprintf(quotaTrigger, size-1<<20))
	}},
}

// flood acquires and releases new locks, and fails the test if any request is refused. There are too many requests to
// record in the history.
func (r *round) flood(requests int) {
	var sent, refused atomic.Int64
	concurrently(32, func() {
		for sent.Add(2) <= int64(requests) {
			c, gateway := r.newClient(r.credentials[0], newKey("flood"), holderTTL), r.gateways[r.anyGateway()]
			for _, op := range []history.Op{history.Acquire, history.Release} {
				response, body, err := c.exchange(op, gateway.address)
				failed := err != nil || response.StatusCode >= http.StatusMultipleChoices
				if failed && refused.Add(1) == 1 {
					r.t.Errorf("%s after %d requests: got body %s and error %v, want success", op, sent.Load(), body, err)
				}
			}
		}
	})
	if n := refused.Load(); n > 0 {
		r.t.Errorf("%d of %d requests were refused, want none", n, requests)
	}
}
