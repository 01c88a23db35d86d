package redisstore

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func openRateLimits(t *testing.T, c Config) (store.Store, *testkit.Log) {
	t.Helper()
	log := &testkit.Log{}
	s, err := RateLimitsAt(c)(store.Options{Timeout: timeout, Logger: slog.New(slog.NewTextHandler(log, nil))})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s, log
}

func TestRateLimits_WorkOnFullRedisWithEviction(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no", "--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru")
	app := server.Client(t)
	for i := range 200 {
		must(t, app.SetRange(t.Context(), fmt.Sprint("page:", i), 64<<10, "x").Err())
	}
	s, log := openRateLimits(t, Config{URL: server.URL(), MinReplicas: 1})

	if err := s.Ping(t.Context()); err != nil || log.String() != "" {
		t.Errorf("Ping on a full Redis with eviction and no persistence or replica: got error %v and log %q, want neither", err, log)
	}
}

func TestRateLimits_WriteOnlyCounters(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s, _ := openRateLimits(t, Config{URL: server.URL()})
	must(t, s.Ping(t.Context()))

	charge := ratelimit.Charge{Project: uuid.New(), Limit: 5}
	_, err := s.Decide(t.Context(), charge, lockcore.Command{Op: lockcore.Acquire, Key: "a", Owner: uuid.New(), TTL: lockcore.MinTTL})
	if !errors.Is(err, store.ErrNotApplied) {
		t.Errorf("acquire: got error %v, want ErrNotApplied", err)
	}

	// If this store wrote a recovery record, it could hide data loss from a lock store that uses the same server.
	for _, key := range server.Client(t).Keys(t.Context(), "*").Val() {
		if !strings.HasSuffix(key, ":requests") {
			t.Errorf("a ping and an acquire wrote the key %s, want only counters", key)
		}
	}
}

func TestRateLimits_PingNamesWhatToChangeInTheURL(t *testing.T) {
	t.Parallel()
	servers := startSteadySentinels(t)
	cluster := redistest.StartCluster(t)
	oneNode, _, _ := strings.Cut(cluster.URL(), "?")

	for want, c := range map[string]Config{
		"<nil>":                  {URL: oneNode + "?addr=" + strings.TrimPrefix(oneNode, "redis://"), Mode: Cluster},
		"or repeating this one":  {URL: oneNode},
		"remove addr":            {URL: servers.Primary.URL(), Mode: Cluster},
		"add ?master_name":       {URL: servers.Watch[0].URL()},
		"remove its master_name": {URL: servers.Primary.URL() + "?master_name=locks", Mode: Sentinel},
	} {
		s, _ := openRateLimits(t, c)
		if got := fmt.Sprint(s.Ping(t.Context())); !strings.Contains(got, want) || strings.Contains(got, "GATEWAY_REDIS_MODE") {
			t.Errorf("Ping with %+v: got %q, want %q, without GATEWAY_REDIS_MODE", c, got, want)
		}
	}
}
