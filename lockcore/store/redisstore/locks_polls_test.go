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
