package usage

import (
	"sync"
	"testing"

	"github.com/google/uuid"
)

func TestWalk_HoldsLockOnlyWhileCopyingSmallBatches(t *testing.T) {
	all := projectSet{}
	for range 3*copiesPerLock + 1 {
		all.add(uuid.New())
	}

	var mu sync.Mutex
	copied := 0
	visited := projectSet{}
	for project := range walk(&mu, all, func(bool) int { copied++; return copied }) {
		if ahead := copied - len(visited); ahead > copiesPerLock {
			t.Fatalf("%d values were copied in one step, want at most %d", ahead, copiesPerLock)
		}
		if !mu.TryLock() {
			t.Fatal("the lock is held in the body of the loop, want it free")
		}
		visited.add(project)
		mu.Unlock()
	}

	if len(visited) != len(all) {
		t.Errorf("%d projects were visited, want all %d", len(visited), len(all))
	}
}
