package waitline

import (
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/lockcore/store"
)

// The test cases for the queueing rules are in storetest, which runs them against every store.

func TestCountWaiters_ReadsEachQueueOnce(t *testing.T) {
	locks := []store.Lock{{Key: "a.slot-1"}, {Key: "a.slot-1x"}, {Key: "a.slot-2"}}
	var read []string
	recordOf := func(name string) string {
		read = append(read, name)
		return ""
	}

	CountWaiters(locks, recordOf, time.Now())
	if want := []string{NameOf("a.slot-1"), NameOf("a.slot-1x")}; !slices.Equal(read, want) {
		t.Errorf("for two slots and a plain lock, CountWaiters read the queues %q, want %q", read, want)
	}
}
