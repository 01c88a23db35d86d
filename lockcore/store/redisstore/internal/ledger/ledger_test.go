package ledger

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
)

// second is one second in microseconds. These tests give expiry times in whole seconds.
const second = 1_000_000

var (
	owner     = uuid.UUID{1}
	elsewhere = uuid.UUID{2} // the only project on primary "other"; the rest are on primary ""
)

func newLedger(limit int) *Ledger {
	return New(limit, func(project uuid.UUID) string { return map[uuid.UUID]string{elsewhere: "other"}[project] })
}

func lease(key string, fence, expires int64) Change {
	return Change{backend.LockID{Key: key}, Version{Owner: owner, Fence: fence, Expires: expires * 1000}}
}

func release(key string, fence, expires int64) Change {
	return Change{backend.LockID{Key: key}, Version{Fence: fence, Expires: expires * 1000}}
}

// at returns the Origin of a command that ran at the given time in epoch 1.
func at(microseconds int64) Origin { return Origin{Epoch: 1, At: microseconds} }

func wantDue(t *testing.T, l *Ledger, now int64, want string) []DueChange {
	t.Helper()
	due := l.Due("", now)
	var got []string
	for _, d := range due {
		if d.IsRelease() {
			got = append(got, fmt.Sprintf("%s released %d", d.Lock.Key, d.Fence))
		} else {
			got = append(got, fmt.Sprintf("%s %d until %d", d.Lock.Key, d.Fence, d.Expires/1000))
		}
	}
	if slices.Sort(got); strings.Join(got, ", ") != want {
		t.Errorf("changes to restore: got %q, want %q", got, want)
	}
	return due
}

func wantKeys(t *testing.T, l *Ledger, forgotten uint64, keys ...string) {
	t.Helper()
	var got []string
	for lock := range maps.Keys(l.entries) {
		got = append(got, lock.Key)
	}
	stats := l.Stats()
	if slices.Sort(got); !slices.Equal(got, keys) || stats.Size != len(keys) || stats.Forgotten != forgotten {
		t.Errorf("the ledger has keys %v and stats %+v, want keys %v and %d forgotten", got, stats, keys, forgotten)
	}
}

func TestAcknowledge_KeepsTheNewestVersion(t *testing.T) {
	for name, c := range map[string]struct {
		first, then     Change
		firstAt, thenAt int64
		want            string
	}{
		"next lease":                    {lease("a", 5, 60), lease("a", 6, 30), 2, 1, "a 6 until 30"},
		"earlier lease":                 {lease("a", 6, 30), lease("a", 5, 60), 1, 2, "a 6 until 30"},
		"lease after a release":         {release("a", 5, 60), lease("a", 6, 30), 1, 2, "a 6 until 30"},
		"renewal that shortens":         {lease("a", 5, 60), lease("a", 5, 30), 1, 2, "a 5 until 30"},
		"shortened at the same instant": {lease("a", 5, 60), lease("a", 5, 30), 1, 1, "a 5 until 30"},
		"earlier renewal":               {lease("a", 5, 60), lease("a", 5, 30), 2, 1, "a 5 until 60"},
		"renewal after clock went back": {lease("a", 5, 30), lease("a", 5, 60), 2, 1, "a 5 until 60"},
		"release after clock went back": {lease("a", 5, 60), release("a", 5, 60), 2, 1, "a released 5"},
		"renewal of a released lease":   {release("a", 5, 30), lease("a", 5, 60), 1, 2, "a released 5"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(1)
			l.Acknowledge(at(c.firstAt), c.first)
			l.Acknowledge(at(c.thenAt), c.then)
			l.Review("", Epoch{ID: 2}, 0)
			wantDue(t, l, 0, c.want)
		})
	}
}

func TestAcknowledge_LateRepliesCannotShortenTheLastRenewal(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(30), lease("a", 5, 40))
	l.Acknowledge(at(10), lease("a", 5, 60))
	l.Acknowledge(at(20), lease("a", 5, 30))

	l.Review("", Epoch{2, map[int64]int64{1: 25}}, 0) // the primary has only the shortest version
	wantDue(t, l, 0, "a 5 until 60")
}

func TestAcknowledge_KeepsLaterTimestampOfIdenticalRenewals(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(20), lease("a", 5, 60))
	l.Acknowledge(at(10), lease("a", 5, 60))
	l.Review("", Epoch{2, map[int64]int64{1: 15}}, 0)
	wantDue(t, l, 0, "a 5 until 60")
}

func TestAcknowledge_RefusesALateReply(t *testing.T) {
	for name, c := range map[string]struct {
		primary    string
		epoch      Epoch
		sentBefore bool // the command was sent before Review ran
		want       bool
	}{
		"all data was lost meanwhile":         {"", Epoch{ID: 2}, true, false},
		"the old primary still responds":      {"", Epoch{2, map[int64]int64{1: 0}}, false, false},
		"the command ran in the new epoch":    {"", Epoch{ID: 1}, true, true},
		"the project has moved here since":    {"", Epoch{2, map[int64]int64{7: 9}}, false, true},
		"another primary lost data meanwhile": {"other", Epoch{ID: 2}, true, true},
	} {
		l, r := newLedger(2), at(1)
		r.Generation = l.Generation()
		l.Review(c.primary, c.epoch, 0)
		if !c.sentBefore {
			r.Generation = l.Generation()
		}
		got := l.Acknowledge(r, release("job", 5, 60), lease("job.done", 6, 60))
		if size := l.Stats().Size; got != c.want || size != map[bool]int{true: 2}[c.want] {
			t.Errorf("%s: Acknowledge returned %t and recorded %d locks; want %t, with both locks recorded only if true", name, got, size, c.want)
		}
		if l.Retire(c.primary); len(l.latest) > 0 {
			t.Errorf("%s: the ledger still has the epoch of a retired primary", name)
		}
	}
}

func TestReview_MarksPossiblyLostChangesForRestore(t *testing.T) {
	const made, ended = 10, 61 * second
	long, short := lease("a", 5, 60), lease("a", 8, 5)
	intact := func(epoch, until int64) Epoch { return Epoch{9, map[int64]int64{epoch: until, 8: second}} }
	for name, c := range map[string]struct {
		changes  []Change
		epoch    Epoch
		now      int64
		want     string
		anyLease bool
	}{
		"all data was lost":              {[]Change{long}, Epoch{ID: 9}, 0, "a 5 until 60", true},
		"the same epoch":                 {[]Change{long, release("b", 6, 60)}, Epoch{ID: 1}, 0, "", false},
		"kept through a missed epoch":    {[]Change{long}, intact(1, made+1), 2 * second, "", false},
		"written at the intact cutoff":   {[]Change{long}, intact(1, made), 0, "a 5 until 60", true},
		"written in an unrelated epoch":  {[]Change{long}, intact(2, made+1), 0, "a 5 until 60", true},
		"at the end of the grace period": {[]Change{long}, Epoch{ID: 9}, ended - 1, "a 5 until 60", true},
		"after the grace period":         {[]Change{long}, Epoch{ID: 9}, ended, "", false},
		"lost release":                   {[]Change{release("a", 5, 60)}, Epoch{ID: 9}, 0, "a released 5", false},
		"kept release":                   {[]Change{release("a", 5, 60)}, intact(1, made+1), 0, "a released 5", false},
		"release of an expired lease":    {[]Change{release("a", 5, 60)}, Epoch{ID: 9}, ended, "", false},
		"lease among releases": {
			[]Change{release("a", 5, 60), lease("b", 6, 60), release("c", 7, 60)}, Epoch{ID: 9}, 0, "a released 5, b 6 until 60, c released 7", true,
		},
		// Another gateway may remember the long lease, and must not bring it back.
		"short lease has ended":         {[]Change{long, short}, Epoch{ID: 9}, 30 * second, "a released 7", false},
		"short lease ended, reordered":  {[]Change{short, long, lease("a", 6, 5)}, Epoch{ID: 9}, 30 * second, "a released 7", false},
		"short lease is kept":           {[]Change{long, short}, intact(1, made+1), 2 * second, "a released 7", false},
		"short lease was released":      {[]Change{long, short, release("a", 8, 5)}, Epoch{ID: 9}, 30 * second, "a released 8", false},
		"long lease would have ended":   {[]Change{long, short}, Epoch{ID: 9}, ended, "", false},
		"project is on another primary": {[]Change{{backend.LockID{Project: elsewhere}, long.Version}}, Epoch{ID: 9}, 0, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(3)
			l.Acknowledge(at(made), c.changes...)
			if got := l.Review("", c.epoch, c.now); got != c.anyLease {
				t.Errorf("Review returned %t, want %t", got, c.anyLease)
			}
			if due := wantDue(t, l, c.now, c.want); len(l.due) != len(due) {
				t.Errorf("%d locks stay due, want %d", len(l.due), len(due))
			}
		})
	}
}

func TestReview_KeptLeaseBelongsToTheNewEpoch(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(50*second), lease("a", 5, 60))
	l.Review("", Epoch{2, map[int64]int64{1: 51 * second}}, 0)
	l.Review("", Epoch{3, map[int64]int64{2: 10 * second}}, 0) // on a server whose clock is behind
	wantDue(t, l, 10*second, "")
}

func TestReview_LostLeaseStaysLostInTheNextEpoch(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(10), lease("a", 5, 60))
	l.Review("", Epoch{ID: 2}, 0)
	l.Review("", Epoch{3, map[int64]int64{2: second}}, 0)
	wantDue(t, l, 0, "a 5 until 60")
}

func TestDue_ReturnsChangesOnlyForTheirOwnPrimary(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(1), lease("a", 5, 60))
	l.Review("", Epoch{ID: 2}, 0)
	if due := l.Due("other", 0); len(due) > 0 {
		t.Errorf("Due for another primary: got %v, want nothing", due)
	}
	wantDue(t, l, 0, "a 5 until 60")
	wantDue(t, l, 0, "a 5 until 60") // still due, as after a failed restore
}

func TestDue_FlagsLocksSharedWithAnotherGateway(t *testing.T) {
	renewal := lease("a", 5, 60)
	renewal.Acquired = -1 // acquired before this command ran, so it isn't a grant

	for name, c := range map[string]struct {
		changes []Change
		want    bool
	}{
		"granted here":                 {[]Change{lease("a", 5, 60), release("a", 5, 60)}, false},
		"granted and renewed here":     {[]Change{lease("a", 5, 30), renewal, release("a", 5, 60)}, false},
		"granted here twice":           {[]Change{lease("a", 4, 60), release("a", 4, 60), lease("a", 5, 60), release("a", 5, 60)}, false},
		"granted elsewhere":            {[]Change{release("a", 5, 60)}, true},
		"only renewed here":            {[]Change{renewal, release("a", 5, 60)}, true},
		"renewed elsewhere":            {[]Change{lease("a", 5, 30), release("a", 5, 60)}, true},
		"granted elsewhere, then here": {[]Change{release("a", 4, 60), lease("a", 5, 60), release("a", 5, 60)}, true},
	} {
		l := newLedger(1)
		l.Acknowledge(at(1), c.changes...)
		l.Review("", Epoch{ID: 2}, 0)
		if got := l.Due("", 0)[0].IsShared(); got != c.want {
			t.Errorf("a released lock that was %s counts as shared: %t, want %t", name, got, c.want)
		}
	}
}

func TestRestored_ClearsChangeUnlessLostOrSuperseded(t *testing.T) {
	for name, c := range map[string]struct {
		before, after func(*Ledger)
		want          string
	}{
		"restored":           {want: ""},
		"kept in next epoch": {after: func(l *Ledger) { l.Review("", Epoch{3, map[int64]int64{2: 21}}, 0) }, want: ""},
		"lost again":         {after: func(l *Ledger) { l.Review("", Epoch{3, map[int64]int64{2: 20}}, 0) }, want: "a 5 until 60"},
		"reviewed meanwhile": {before: func(l *Ledger) { l.Review("", Epoch{ID: 3}, 0) }, want: "a 5 until 60"},
		"freed meanwhile":    {before: func(l *Ledger) { l.NoteRemoteRelease(release("a", 5, 60)) }, want: "a released 5"},
		"evicted meanwhile":  {before: func(l *Ledger) { l.Acknowledge(Origin{Generation: l.Generation(), Epoch: 2}, release("b", 6, 60)) }, want: ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger(1)
			l.Acknowledge(at(10), lease("a", 5, 60))
			l.Review("", Epoch{ID: 2}, 0)
			due := l.Due("", 0)
			if c.before != nil {
				c.before(l)
			}
			l.Restored(due, 2, 20)
			if c.after != nil {
				c.after(l)
			}
			wantDue(t, l, 2*second, c.want)
		})
	}
}

func TestRestored_ReleaseIsDueOncePerEpoch(t *testing.T) {
	l := newLedger(2)
	l.Acknowledge(at(10), release("a", 5, 60), lease("b", 6, 60), lease("b", 8, 60))
	l.Review("", Epoch{2, map[int64]int64{1: 11}}, 0)
	l.Restored(wantDue(t, l, 0, "a released 5, b released 7"), 2, 20)
	wantDue(t, l, 0, "")
	l.Review("", Epoch{3, map[int64]int64{2: 15}}, 0) // the lease wasn't written again, so it can't be lost
	wantDue(t, l, 0, "a released 5, b released 7")
}

func TestStats_CountsWrites(t *testing.T) {
	l := newLedger(1)
	l.Acknowledge(at(1), lease("a", 5, 60))
	l.Restored(nil, 2, 2)
	if got := l.Stats().Writes; got != 2 {
		t.Errorf("Stats reports %d writes, want 2", got)
	}
}

func TestLimit_EvictsLeastNeededEntryFirst(t *testing.T) {
	for range 20 { // map iteration order is random
		l := newLedger(3)
		l.Acknowledge(at(1), lease("a", 1, 50))
		l.Acknowledge(at(2), lease("b", 1, 60))
		l.Acknowledge(at(3), release("released", 1, 60))
		l.Acknowledge(at(4), lease("ends", 1, 5))
		wantKeys(t, l, 0, "a", "b", "ends")
		l.Acknowledge(at(6*second), lease("c", 1, 60))
		wantKeys(t, l, 0, "a", "b", "c")
		l.Acknowledge(at(7*second), lease("a", 1, 60)) // renewed
		l.Acknowledge(at(8*second), lease("d", 1, 60))
		wantKeys(t, l, 1, "a", "c", "d")
	}
}

func TestLimit_RemoteReleaseEvictsNoLease(t *testing.T) {
	l := newLedger(2)
	l.Acknowledge(at(1), lease("a", 1, 60), lease("b", 1, 60))
	l.NoteRemoteRelease(release("c", 1, 60))
	wantKeys(t, l, 0, "a", "b")

	l.NoteRemoteRelease(release("b", 1, 60))
	l.NoteRemoteRelease(release("d", 1, 60))
	wantKeys(t, l, 0, "a", "d")
}

// Scanning all entries would always evict the oldest one, but it would slow down every request.
func TestLimit_EvictsFromRandomSample(t *testing.T) {
	const limit = 100 * evictionSample
	l := newLedger(limit)
	for i := range int64(limit + 20) {
		l.Acknowledge(at(i), lease(fmt.Sprint(i), 1, 60))
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(l.entries)), func(e *entry) bool { return e.at < 20 }) {
		t.Error("exactly the 20 oldest entries were evicted, want a random sample to miss some of them")
	}
}

func TestSweep(t *testing.T) {
	l := newLedger(4)
	l.Acknowledge(at(1), lease("a", 1, 59), lease("b", 1, 60), lease("c", 1, 90), release("c", 2, 5))
	l.Sweep(61*second - 1)
	wantKeys(t, l, 0, "b", "c")
	l.Sweep(71*second - 2) // too soon after the previous sweep
	wantKeys(t, l, 0, "b", "c")
	l.Sweep(71*second - 1)
	wantKeys(t, l, 0, "c")
	l.Acknowledge(at(1), lease("d", 1, 5))
	l.Sweep(30 * second) // the clock has gone back
	wantKeys(t, l, 0, "c")
}

func TestAcknowledge_CopiesStringsAndInternsHolderNames(t *testing.T) {
	l, reply := newLedger(2), "a b cron-3"
	for _, key := range []string{reply[:1], reply[2:3]} {
		c := lease(key, 1, 60)
		c.Holder = reply[4:]
		l.Acknowledge(at(1), c)
	}
	a, b := l.entries[backend.LockID{Key: "a"}].Holder, l.entries[backend.LockID{Key: "b"}].Holder
	if a != "cron-3" || unsafe.StringData(a) != unsafe.StringData(b) || unsafe.StringData(a) == unsafe.StringData(reply[4:]) { //nolint:gosec // only compared
		t.Errorf("got holders %q and %q, want both to share one copy of cron-3 that doesn't point into the reply", a, b)
	}
	for lock := range l.entries {
		if unsafe.StringData(lock.Key) == unsafe.StringData(reply) { //nolint:gosec // only compared
			t.Error("a key keeps the whole reply in memory")
		}
	}
}

// BenchmarkLedger measures the memory use of a full ledger.
func BenchmarkLedger(b *testing.B) {
	const locks = 200_000
	heap := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	for _, c := range []struct{ key, name, holders int }{{36, 15, 500}, {128, 128, 500}, {64, 64, locks}, {128, 128, locks}} {
		b.Run(fmt.Sprintf("key=%d,name=%d,holders=%d", c.key, c.name, c.holders), func(b *testing.B) {
			for range b.N {
				before, l := heap(), newLedger(locks)
				for i := range locks {
					change := lease(fmt.Sprintf("%*d", c.key, i), 1, 60)
					change.Holder = fmt.Sprintf("%*d", c.name, i%c.holders)
					l.Acknowledge(at(1), change)
				}
				b.ReportMetric((heap()-before)/float64(l.Stats().Size), "bytes/lease")
			}
		})
	}
}
