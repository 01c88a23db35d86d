package fleet

import (
	"cmp"
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestFleet_RecordsWhenRevocationsBeganToDiffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shared := lists.InMemory()
		start := func(name string, storage lists.Storage, digest func() string) *Fleet {
			f := Start(Config{Lists: storage, Describe: func() Gateway { return Gateway{Name: name, RevocationsDigest: digest()} }})
			t.Cleanup(func() { f.Close(context.Background()) })
			return f
		}

		var digestOfA atomic.Pointer[string]
		digestOfA.Store(new("old"))
		linkOfA := &link{Storage: shared}
		linkOfB := &link{Storage: shared}
		start("a", linkOfA, func() string { return *digestOfA.Load() })
		start("b", linkOfB, func() string { return "old" })
		readOnly := &link{Storage: shared} // so that the others don't see the reader
		readOnly.unwritable.Store(true)
		reader := start("reader", readOnly, func() string { return "old" })

		wantDifferSince := func(after string, wait time.Duration, want time.Time) {
			t.Helper()
			time.Sleep(wait)
			all, _ := reader.List(t.Context())
			got := *cmp.Or(all[0].RevocationsDifferSince, new(time.Time))
			if got.Sub(want).Abs() > 2*pollInterval {
				t.Errorf("%s after %s: RevocationsDifferSince of %s is %v, want about %v", wait, after, all[0].Name, got, want)
			}
		}
		wantDifferSince("the start", time.Minute+5*time.Second, time.Time{})

		changed := time.Now()
		digestOfA.Store(new("new"))
		wantDifferSince("a revocation", 2*pollInterval, changed)
		digestOfA.Store(new("newer"))
		wantDifferSince("another revocation", time.Minute, changed)

		linkOfA.unreadable.Store(true)
		wantDifferSince("reads began to fail", time.Minute, changed)
		linkOfA.unreadable.Store(false)

		digestOfA.Store(new("old"))
		wantDifferSince("agreement", watchInterval, time.Time{})

		digestOfA.Store(new("new"))
		wantDifferSince("a new difference", time.Minute, time.Now())
		linkOfB.unwritable.Store(true)
		wantDifferSince("b was cut off", silentAge+watchInterval, time.Time{})
	})
}
