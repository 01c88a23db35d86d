package redisstore

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/storetest"
)

func TestMemory_IsBounded(t *testing.T) {
	t.Parallel()
	m := newMemory(3)
	want := func(forgotten uint64, keys ...string) {
		t.Helper()
		var got []string
		for lock := range maps.Keys(m.changes) {
			got = append(got, lock.Key)
		}
		if slices.Sort(got); !slices.Equal(got, keys) || m.forgotten != forgotten {
			t.Errorf("remembers %v and has forgotten %d, want %v and %d", got, m.forgotten, keys, forgotten)
		}
	}
	lease := func(key string, at, expires int64) {
		m.add(store.LockID{Key: key}, change{owner: storetest.Me, fence: 1, at: at, expires: expires})
	}
	lease("a", 1, 50_000)
	lease("b", 2, 60_000)
	m.add(store.LockID{Key: "released"}, change{fence: 1, at: 3, expires: 60_000})
	lease("c", 4, 60_000)
	want(0, "a", "b", "c")
	lease("a", 5, 59_999) // renewed
	lease("d", 6, 60_000)
	want(1, "a", "c", "d")
	m.sweep(60_999_000) // the last millisecond of the others' grace
	want(1, "c", "d")
}

// Another gateway may remember the long lease, and must not bring it back.
func TestMemory_KeepsAReleaseBeyondAShorterLease(t *testing.T) {
	t.Parallel()
	const now = 100_000_000
	m, everywhere := newMemory(1), func(uuid.UUID) bool { return true }
	m.add(store.LockID{}, change{fence: 5, expires: 3_600_000, epoch: 1})
	m.add(store.LockID{}, change{owner: storetest.Me, fence: 8, expires: 5000, epoch: 1})
	m.sweep(now)
	m.review(&epoch{id: 2}, everywhere)
	if got := m.lostAt(now, everywhere); len(got) != 1 || !got[0].isRelease() || got[0].fence != 7 {
		t.Errorf("puts back %+v, want a release of all leases before 8", got)
	}
}
