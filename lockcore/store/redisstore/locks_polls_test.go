package redisstore

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestPollLimit_FollowsDistanceButNotLoad(t *testing.T) {
	var s Store
	now := time.Now()
	for _, step := range []struct {
		name        string
		pause, took time.Duration
		want        int
	}{
		{"the first call", 0, 10 * time.Millisecond, 72},
		{"a faster call", 0, 100 * time.Microsecond, minPollLimit},
		{"a burst of load", 0, time.Second, 36},
		{"a move to another region", time.Minute, 80 * time.Millisecond, maxPollLimit},
	} {
		sent := now.Add(step.pause)
		now = sent.Add(step.took)
		s.roundTrip.observe(sent, now)
		if got := s.PollLimit(); got != step.want {
			t.Errorf("after %s, which took %v, the limit is %d, want %d", step.name, step.took, got, step.want)
		}
	}
}

func TestPollLimit_IsHigherForADistantServer(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	s := openStill(t, "redis://"+relay.Distant(t, server.Addr, 80*time.Millisecond), Single, timeout)
	newWorker(uuid.New()).acquires(t, s)
	if got := s.PollLimit(); got != maxPollLimit {
		t.Errorf("with Redis 80 ms away, the limit is %d, want %d", got, maxPollLimit)
	}
}

func TestPollLimit_StartsOverWithANewEpoch(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := openPaused(t, server.URL(), Single)
	now := time.Now()
	s.roundTrip.observe(now, now)

	must(t, server.Client(t).FlushAll(t.Context()).Err())
	settle(t, s)
	s.roundTrip.observe(now, now.Add(150*time.Millisecond))
	if got := s.PollLimit(); got != maxPollLimit {
		t.Errorf("after a new epoch's first call took 150 ms, the limit is %d, want %d", got, maxPollLimit)
	}
}
