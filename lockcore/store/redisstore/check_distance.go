package redisstore

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/lockcore/store/internal/distance"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

// These constants are the number of round trips that a lock request may take while a gateway is opening its
// connections. The request first waits for the previous batch and for a new connection. If recovery is on, Redis then
// rejects the command, and the gateway must check for data loss before retrying. That check may need a new connection
// too. In a cluster, each primary has its own connections and checks.
const (
	roundTripsWithoutRecovery = 8
	roundTripsWithRecovery    = 12
	roundTripsInCluster       = 20

	// advisedWithRecovery is roundTripsWithRecovery plus a margin for a busy machine. It affects which timeout is
	// recommended, but not whether to warn. Otherwise, "gateway check --strict" would start failing for working setups.
	advisedWithRecovery = 18
)

const (
	// nearRoundTrip is the round-trip time below which a server is considered nearby, regardless of the timeout.
	nearRoundTrip = 25 * time.Millisecond

	// measureTimeout is the timeout for each reply while measuring the round-trip time. The store's timeout won't do,
	// because the measurement matters most when that timeout is too short.
	measureTimeout = 3 * time.Second

	// measurements is the number of pings. The fastest is used, because the first has to connect and a busy machine can
	// delay any of them.
	measurements = 4
)

// withDistance wraps err so that "gateway check" can diagnose whether network latency caused it.
func (s *redisStore) withDistance(err error) error {
	if err == nil || storeerr.IsPermanent(err) {
		return err
	}
	return storeerr.WithDiagnosis(err, s.distanceAdvice)
}

// distanceAdvice measures the round-trip time and recommends settings to match. It returns "" if the current settings
// are sufficient or Redis doesn't respond.
func (s *redisStore) distanceAdvice(ctx context.Context) string {
	roundTrip := s.measureRoundTrip(ctx)
	return adviseOnDistance(s.config, roundTrip, s.requestTimeout)
}

func adviseOnDistance(c Config, roundTrip, timeout time.Duration) string {
	need := distance.Need{RoundTrip: roundTrip, RoundTrips: roundTripsWithRecovery}
	switch {
	case c.Recovery <= 0:
		need.RoundTrips = roundTripsWithoutRecovery
	case c.Mode == Cluster:
		need.RoundTrips = roundTripsInCluster
	}
	if need.Advice(timeout) == "" || roundTrip < nearRoundTrip {
		return ""
	}

	if c.Recovery > 0 {
		need.RoundTrips = max(need.RoundTrips, advisedWithRecovery)
	}

	advice := need.Advice(timeout)
	if pause := need.Timeout() + time.Second; c.Recovery > 0 && c.Recovery < pause { // the pause must outlast the timeout; see durabilityConfig.describe
		advice += fmt.Sprintf(", and GATEWAY_REDIS_RECOVERY to at least %v", pause)
	}
	return advice
}

// measureRoundTrip returns the round trip time of the most distant primary that responds, or 0 if none does.
func (s *redisStore) measureRoundTrip(ctx context.Context) (longest time.Duration) {
	c := s.config
	client, err := redisconn.Open(redisconn.Config{URL: c.URL, Mode: string(c.Mode), TLS: c.TLS, Timeout: measureTimeout, PoolSize: 1})
	if err != nil {
		return 0 // can't happen: the store was opened with the same URL
	}
	defer client.Close() //nolint:errcheck // it has only pinged

	var mu sync.Mutex
	_ = eachPrimaryOf(ctx, client, func(ctx context.Context, server *redis.Client) error { // ignore errors: the caller's other commands will report them
		roundTrip, err := fastestPing(ctx, server)
		mu.Lock()
		defer mu.Unlock()
		longest = max(longest, roundTrip)
		return err
	})
	return longest
}

func fastestPing(ctx context.Context, server *redis.Client) (time.Duration, error) {
	fastest := measureTimeout
	for range measurements {
		began := time.Now()
		if err := server.Ping(ctx).Err(); err != nil {
			return 0, err
		}
		fastest = min(fastest, time.Since(began))
	}
	return fastest, nil
}
