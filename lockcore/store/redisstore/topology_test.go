package redisstore

import (
	"testing"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"
)

func TestClusterProbes_StartAtFirstSlotIfTopologyChangesDuringScan(t *testing.T) {
	t.Parallel()
	former, promoted := redis.NewClient(&redis.Options{Addr: "former:1"}), redis.NewClient(&redis.Options{Addr: "promoted:1"})
	t.Cleanup(func() { _, _ = former.Close(), promoted.Close() }) // neither client ever connects

	firstProbe := func(staleLookups int) uuid.UUID {
		serverOf := func(uuid.UUID) (*redis.Client, error) {
			if staleLookups--; staleLookups >= 0 {
				return former, nil
			}
			return promoted, nil
		}
		for project := range clusterProbesAt("promoted:1", serverOf) {
			return project
		}
		return uuid.Nil
	}

	if got, want := firstProbe(100), firstProbe(0); got != want || got == uuid.Nil {
		t.Errorf("first probe after 100 stale topology lookups: got %s, want %s", got, want)
	}
}
