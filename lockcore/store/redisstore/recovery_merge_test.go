package redisstore

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

// TestMerge_NewestVersionWinsInAnyOrder restores versions of one lock's record in random order, some of them twice.
// Both Redis and a gateway's ledger must end up with the newest version.
func TestMerge_NewestVersionWinsInAnyOrder(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t).Client(t)
	type written struct {
		ledger.Version
		at int64
	}
	version := rapid.Custom(func(t *rapid.T) written {
		fence := rapid.SampledFrom([]int64{9, 10, 1<<53 - 2, 1<<53 - 1}).Draw(t, "fence")
		if renewals := rapid.Int64Range(-1, 2).Draw(t, "renewals, or -1 for a release"); renewals >= 0 {
			return written{ledger.Version{Owner: locktest.Me, Fence: fence, Expires: locktest.T.UnixMilli() + renewals}, renewals}
		}
		return written{ledger.Version{Fence: fence}, math.MaxInt64}
	})
	rapid.Check(t, func(t *rapid.T) {
		versions, lock := rapid.SliceOfN(version, 1, 8).Draw(t, "versions"), backend.LockID{Project: uuid.New(), Key: "key"}
		k, l := writeKeys(lock.Project, lock.Key), ledger.New(1, func(uuid.UUID) string { return "" })
		for _, v := range versions {
			if err := client.Eval(t.Context(), restoreSource, k, 0, int64(allReleases), recordOf(v.Version)).Err(); err != nil {
				t.Fatal(err)
			}
			l.Acknowledge(ledger.Origin{Epoch: 1, At: v.at}, ledger.Change{Lock: lock, Version: v.Version})
		}
		l.Review("", ledger.Epoch{ID: 2}, 0)
		newest := slices.MaxFunc(versions, func(a, b written) int { return cmp.Or(cmp.Compare(a.Fence, b.Fence), cmp.Compare(a.at, b.at)) })
		got := fmt.Sprintln(client.Get(t.Context(), k[3]).Val(), recordOf(l.Due("", 0)[0].Version), client.Get(t.Context(), k[0]).Val(),
			client.ZCard(t.Context(), k[1]).Val() == 0, client.ZCard(t.Context(), k[2]).Val() == 0)
		record := recordOf(newest.Version)
		if want := fmt.Sprintln(record, record, newest.Fence, newest.IsRelease(), newest.IsRelease()); got != want {
			t.Fatalf("record, ledger, fence, and whether the sorted sets are empty:\n%swant\n%s", got, want)
		}
	})
}
