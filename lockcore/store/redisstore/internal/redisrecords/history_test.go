package redisrecords

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

func TestHistory_FollowsFailoverInCluster(t *testing.T) {
	t.Parallel()
	cluster := redistest.StartCluster(t, "--cluster-require-full-coverage", "no")
	h := historytest.Open(t, keeper{url: cluster.URL(), mode: "cluster"}, audit.Retention{})
	historytest.Append(t, h)

	slot := cluster.Nodes[0].Client(t).ClusterKeySlot(t.Context(), segmentsKey).Val()
	dead := cluster.NodeOf(int(slot))
	cluster.Nodes[dead].Kill()
	others := slices.Concat(cluster.Nodes[:dead], cluster.Nodes[dead+1:])
	for _, node := range others { // faster than an election
		if err := node.Client(t).Do(t.Context(), "CLUSTER", "SETSLOT", slot, "NODE", others[0].NodeID(t)).Err(); err != nil {
			t.Fatal(err)
		}
	}
	soon, cancel := context.WithTimeout(t.Context(), 40*time.Second) // expires before go-redis reloads the topology on its own
	defer cancel()
	testkit.Eventually(t, "the history can be written", func() bool { return h.Append(soon, historytest.Entries(audit.Ownership, 1)) == nil })
}

func TestHistory_ShrinksWhenRedisIsNearlyFull(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	client, h := server.Client(t), historytest.Open(t, keeper{url: server.URL()}, audit.Retention{})
	limit := func(bytes int64) {
		if err := client.ConfigSet(t.Context(), "maxmemory", fmt.Sprint(bytes)).Err(); err != nil {
			t.Fatal(err)
		}
	}
	owned, renewals := historytest.Entries(audit.Ownership, 10), historytest.Entries(audit.Renewal, 10_000)
	for batch := range slices.Chunk(slices.Concat(owned, renewals), 2000) {
		historytest.Append(t, h, batch...)
	}

	limit(usedMemory(t, client))
	_ = h.Append(t.Context(), nil) // may fail, because Redis frees memory in the background
	if !historytest.Has(t, h, owned[0]) || historytest.Has(t, h, renewals[0]) {
		t.Error("with Redis nearly full, want renewal events evicted and ownership events kept")
	}
	limit(1)
	if err := h.Append(t.Context(), owned); err == nil || !slices.Equal(client.Keys(t.Context(), "*").Val(), []string{notesKey}) {
		t.Errorf("Append on a full Redis: got keys %v and error %v, want only the notes key and an error", client.Keys(t.Context(), "*").Val(), err)
	}
}

func usedMemory(t testing.TB, client *redis.Client) int64 {
	t.Helper()
	used, err := strconv.ParseInt(client.InfoMap(t.Context(), "memory").Item("Memory", "used_memory"), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return used
}

func BenchmarkHistory(b *testing.B) {
	historytest.Bench(b, func(b *testing.B) (history.Storage, func() int64) {
		client := redistest.Start(b, "--appendonly", "no").Client(b)
		return New(client), func() int64 { return usedMemory(b, client) }
	})
}

func TestFreeSpace_HandlesHiddenMemoryLimit(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no", "--user", "blind", "on", "nopass", "~*", "+@all", "-info")
	client := server.Client(t)
	space := func(keys Storage) history.FreeSpace {
		t.Helper()
		found, err := keys.FreeSpace(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	if got := space(New(client)); got.DefaultSize != historySize {
		t.Errorf("FreeSpace with maxmemory 0: got %+v, want DefaultSize %d", got, historySize)
	}
	blind := redis.NewClient(&redis.Options{Addr: server.Addr, Username: "blind", Password: "any"})
	defer blind.Close() //nolint:errcheck // only read
	if got := space(New(blind)); got.DefaultSize != hiddenHistorySize {
		t.Errorf("FreeSpace without INFO: got %+v, want DefaultSize %d", got, hiddenHistorySize)
	}

	hiding := redis.NewClient(&redis.Options{Addr: relay.HideLimit(t, server.Addr)})
	defer hiding.Close() //nolint:errcheck // only read
	keys := New(hiding)
	if got := space(keys); got.DefaultSize != hiddenHistorySize || got.Full {
		t.Errorf("FreeSpace with maxmemory hidden: got %+v, want DefaultSize %d and not Full", got, hiddenHistorySize)
	}
	client.Set(t.Context(), "lease", 1, time.Hour)
	client.ConfigSet(t.Context(), "maxmemory-policy", "volatile-lru")
	client.ConfigSet(t.Context(), "maxmemory", "1")
	if err := keys.SetNote(t.Context(), "a", "b"); !errors.Is(err, history.ErrFull) {
		t.Errorf("SetNote on a full Redis: got error %v, want ErrFull", err)
	}
	if !space(keys).Full || space(keys).Full {
		t.Error("after an eviction, want FreeSpace to report Full on the first call only")
	}
}
