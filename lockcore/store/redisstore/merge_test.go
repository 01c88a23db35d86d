package redisstore

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
	"github.com/project-locks/gateway/lockcore/store/storetest"
)

// TestMerge_AnyOrderOfGateways puts back versions of one lock's record, some of them twice. Redis and a
// gateway's memory must end up with the newest.
func TestMerge_AnyOrderOfGateways(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t).Client(t)
	version := rapid.Custom(func(t *rapid.T) change {
		c := change{fence: rapid.SampledFrom([]int64{9, 10, 1<<53 - 2, 1<<53 - 1}).Draw(t, "fence"), at: math.MaxInt64}
		if renewals := rapid.Int64Range(-1, 2).Draw(t, "renewals, or -1 for a release"); renewals >= 0 {
			c.owner, c.expires, c.at = storetest.Me, storetest.T.UnixMilli()+renewals, renewals
		}
		return c
	})
	rapid.Check(t, func(t *rapid.T) {
		versions, lock := rapid.SliceOfN(version, 1, 8).Draw(t, "versions"), store.LockID{Project: uuid.New(), Key: "key"}
		k, m := writeKeys(lock.Project, lock.Key), newMemory(1)
		for _, c := range versions {
			if err := client.Eval(t.Context(), restoreSource, k, 0, c.record()).Err(); err != nil {
				t.Fatal(err)
			}
			m.add(lock, c)
		}
		newest := slices.MaxFunc(versions, func(a, b change) int { return cmp.Or(cmp.Compare(a.fence, b.fence), cmp.Compare(a.at, b.at)) })
		got := fmt.Sprintln(client.Get(t.Context(), k[3]).Val(), m.changes[lock].record(), client.Get(t.Context(), k[0]).Val(),
			client.ZCard(t.Context(), k[1]).Val() == 0, client.ZCard(t.Context(), k[2]).Val() == 0)
		if want := fmt.Sprintln(newest.record(), newest.record(), newest.fence, newest.isRelease(), newest.isRelease()); got != want {
			t.Fatalf("record, memory, fence, and whether the sorted sets are empty:\n%swant\n%s", got, want)
		}
	})
}
