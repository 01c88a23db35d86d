// Package historytest provides the conformance suite and benchmarks for audit.History.
package historytest

import (
	"bytes"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// Run runs the conformance suite against keeper. Nothing else may use keeper while it runs.
func Run(t *testing.T, keeper audit.Keeper) {
	for name, test := range map[string]func(*testing.T, audit.Keeper){
		"finds the same as a full scan":        findsLikeScan,
		"finds all attempts after a restart":   findsAttempts,
		"finds the events of a large batch":    findsLargeBatch,
		"finds an event by any id":             findsAnyID,
		"finds an id that 0.11.0 didn't index": findsUnindexedID,
		"removes old events":                   removesOld,
		"keeps changes of ownership longest":   keepsOwnership,
		"removes successful requests first":    removesSuccessesFirst,
		"removes excess errors first":          removesExcessFirst,
		"keeps excess errors over successes":   keepsExcessOverSuccesses,
		"knows what was removed early":         knowsRemovals,
		"can be checked without a loss":        checksWithoutRemoving,
		"reports an error when it can't read":  failsWhenClosed,
	} {
		t.Run(name, func(t *testing.T) {
			empty(t, keeper)
			test(t, keeper)
		})
	}
	runRows(t, keeper)
}

// findsLikeScan compares searches with a full scan. Its writers overlap in time and repeat batches, like gateways
// after an outage.
func findsLikeScan(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{Size: 2 << 20})
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // repeatable
	start := time.Now().Add(-time.Hour)
	projects := []string{Project, uuid.NewString()}
	classes := []audit.Class{audit.Ownership, audit.Renewal, audit.Unchanged, audit.Forwarded, audit.Routine}
	keyed := "sync:" + issuedkey.New("sk-")
	keyedNames := []string{keyed, mask.Name(keyed), mask.Name("sync:" + issuedkey.New("sk-"))}

	all := make([]*audit.Entry, 900)
	for i := range all {
		e := Event(classes[max(0, random.IntN(8)-4)], start.Add(time.Duration(i%300+random.IntN(20))*time.Second))
		e.ProjectID = projects[random.IntN(2)]
		e.LockKey = []string{"a", "ab", "<\"\x00é"}[random.IntN(3)]
		if i%10 == 0 {
			e.LockKey = keyedNames[i/300] // each writer uses a different form, like gateways running different releases
		}
		e.UserID = []string{"u", "u2", "<\"é"}[random.IntN(3)]
		e.Path = []string{"/a", "/a/<\"", "/b"}[random.IntN(3)]
		e.ProxyRequestID = strconv.Itoa(i)
		e.ClientRequestID = []string{"Shared", "", ""}[i%3]
		all[i] = audit.NewEntry(e)
	}

	var writers sync.WaitGroup
	for part := range slices.Chunk(all, 300) {
		writers.Go(func() { Append(t, h, slices.Concat(part, part[:50])...) })
	}
	writers.Wait()

	for _, q := range []audit.Query{
		{Limit: 400},
		{ProjectID: Project, Limit: 100},
		{ProjectID: Project, LockKey: "a", Limit: 17},
		{ProjectID: Project, LockKey: "<\"\x00é", Classes: classes[:2]},
		{ProjectID: Project, LockKey: "ab", Since: start.Add(290 * time.Second), Limit: 1},
		{ProjectID: Project, LockKey: keyed, Limit: 17},
		{ProjectID: Project, LockKey: mask.Name(keyed)},
		{ProjectID: Project, LockPrefix: keyed},
		{RequestID: all[7].RequestID},
		{ProxyRequestID: "7"},
		{ID: "7"},
		{ID: "shared", Limit: 70},
		{ProjectID: Project, LockPrefix: "a", Until: start.Add(100 * time.Second), Limit: 50},
		{UserID: "<\"é", PathPrefix: "/a/<", KeyID: all[0].KeyID},
		{UserID: "u", Status: 409},
		{Status: 4},
		{AnyStatus: []int{5, 409, 200}, Limit: 100},
	} {
		findsInShortPages(t, h, q, all)
		for more := true; more; more = !q.Before.IsZero() {
			got := Find(t, h, q)
			want := q.Select(all)
			if len(got.Entries) == 0 || !sameLines(got.Entries, want.Entries) || got.Next != want.Next {
				t.Fatalf("%+v: %d events and %v, want %d and %v", q, len(got.Entries), got.Next, len(want.Entries), want.Next)
			}
			q.Before = got.Next
		}
	}
}

// findsInShortPages checks that a search with a low MaxScan finds each event once, in order.
func findsInShortPages(t *testing.T, h audit.History, q audit.Query, all []*audit.Entry) {
	t.Helper()
	unlimited := q
	unlimited.Limit = 0
	q.MaxScan = 200

	var got []*audit.Entry
	pages := 0
	for more := true; more; more = !q.Before.IsZero() {
		page := Find(t, h, q)
		got = append(page.Entries, got...)
		q.Before = page.Next
		pages++
	}

	if want := unlimited.Select(all).Entries; !sameLines(got, want) {
		t.Errorf("%+v: %d events, want %d", q, len(got), len(want))
	}
	if q.ProxyRequestID != "" && pages == 1 {
		t.Errorf("%+v: one page has read all events", q)
	}
}

// findsLargeBatch starts a packed segment with a large batch, then fills it with small batches to trigger a merge.
func findsLargeBatch(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{Size: 16 << 20})
	all := Entries(audit.Renewal, 3400)
	Append(t, h, all[:2100]...)
	for batch := range slices.Chunk(all[2100:], 100) {
		Append(t, h, batch...)
	}

	for _, q := range []audit.Query{
		{RequestID: all[0].RequestID},
		{RequestID: all[len(all)-1].RequestID},
		{ProjectID: Project, LockKey: all[7].LockKey},
		{ProjectID: Project, Since: all[2000].End()},
	} {
		if got, want := Find(t, h, q).Entries, q.Select(all).Entries; !sameLines(got, want) {
			t.Errorf("%+v: %d events, want %d", q, len(got), len(want))
		}
	}
}

func findsAttempts(t *testing.T, keeper audit.Keeper) {
	first := Event(audit.Unchanged, time.Now().Add(-time.Second))
	second := Event(audit.Ownership, time.Now())
	second.RequestID = strings.ToUpper(first.RequestID)
	want := []*audit.Entry{audit.NewEntry(first), audit.NewEntry(second)}
	for _, attempt := range slices.Backward(want) {
		h := Open(t, keeper, audit.Retention{})
		Append(t, h, attempt)
		check(t, h.Close())
	}

	h := Open(t, keeper, audit.Retention{})
	if got := Find(t, h, audit.Query{RequestID: first.RequestID}).Entries; !sameLines(got, want) {
		t.Errorf("got %v, want both attempts in order", got)
	}
	if got := Find(t, h, audit.Query{RequestID: uuid.NewString()}).Entries; len(got) > 0 {
		t.Errorf("an unused id finds %v", got)
	}
}

func removesOld(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{Age: time.Hour})
	old := audit.NewEntry(Event(audit.Ownership, time.Now().Add(-61*time.Minute)))
	Append(t, h, old)
	if Has(t, h, old) {
		t.Error("an event beyond the age is found")
	}

	young := audit.NewEntry(Event(audit.Ownership, time.Now().Add(-30*time.Minute)))
	Append(t, h, young)
	check(t, h.Close())

	h = Open(t, keeper, audit.Retention{})
	reach, err := h.Reach(t.Context())
	check(t, err)
	if Has(t, h, old) || !Has(t, h, young) || len(reach) != 1 || reach[audit.Ownership].UnixMicro() != young.End().UnixMicro() {
		t.Errorf("the history reaches back to %v, want only the event of %v", reach, young.End())
	}
}

func keepsOwnership(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{Size: 128 << 10})
	owned := Entries(audit.Ownership, 50)
	Append(t, h, owned...)
	flood := slices.Concat(Entries(audit.Renewal, 300), Entries(audit.Unchanged, 300), Entries(audit.Forwarded, 400))
	Append(t, h, flood...)
	if !Has(t, h, owned[0]) || Has(t, h, flood[0]) || !Has(t, h, flood[len(flood)-1]) {
		t.Error("a flood must push out its own oldest events, and no others")
	}
}

func removesSuccessesFirst(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{Size: 128 << 10})
	others := slices.Concat(Entries(audit.Renewal, 10), Entries(audit.Unchanged, 10), Entries(audit.Forwarded, 10))
	Append(t, h, others...)
	flood := Entries(audit.Routine, 1500)
	Append(t, h, flood...)

	for _, e := range others {
		if !Has(t, h, e) {
			t.Fatalf("a flood of successes removed %s", e.Line)
		}
	}
	if Has(t, h, flood[0]) || !Has(t, h, flood[len(flood)-1]) {
		t.Error("a flood of successes must push out its own oldest events, and keep its latest")
	}
}

func removesExcessFirst(t *testing.T, keeper audit.Keeper) {
	h := open(t, keeper, audit.Retention{Size: 512 << 10})
	now := time.Now()
	other := uuid.NewString()
	others := slices.Concat(Failures(audit.Forwarded, other, now, 5), Failures(audit.Unchanged, other, now, 5))
	Append(t, h, others...)
	flood := slices.Concat(Failures(audit.Forwarded, Project, now, 3000), Failures(audit.Unchanged, Project, now.Add(time.Microsecond), 3000))
	Append(t, h, flood...)

	for _, e := range append(others, flood[0]) {
		if !Has(t, h, e) {
			t.Fatalf("one project's flood of errors removed %s", e.Line)
		}
	}

	losses, err := h.Losses(t.Context())
	check(t, err)
	if Has(t, h, flood[300]) || losses.Removed[audit.Forwarded].Before(now.Truncate(time.Microsecond)) {
		t.Errorf("got the losses %+v, want the flood's oldest excess to be removed and reported", losses)
	}

	latest := Failures(audit.Forwarded, Project, now.Add(time.Millisecond), 1)[0]
	Append(t, h, latest)
	page := Find(t, h, audit.Query{Status: http.StatusBadGateway, Limit: 1})
	if !Has(t, h, latest) || len(page.Entries) != 1 || page.Entries[0].RequestID != latest.RequestID {
		t.Errorf("the flood's latest error must be found by id and by status: %s", latest.Line)
	}
}

func keepsExcessOverSuccesses(t *testing.T, keeper audit.Keeper) {
	h := open(t, keeper, audit.Retention{Size: 1 << 20})
	failures := Failures(audit.Forwarded, Project, time.Now(), 1000)
	Append(t, h, failures...)
	successes := Entries(audit.Routine, 8000)
	Append(t, h, successes...)

	if Has(t, h, successes[0]) {
		t.Fatal("8,000 successes fit in the history, want the oldest to be removed")
	}
	for _, i := range []int{0, 300, 999} {
		if !Has(t, h, failures[i]) {
			t.Errorf("8,000 successes removed error %d of 1,000, want it kept", i+1)
		}
	}
}

func knowsRemovals(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{})
	e := audit.NewEntry(Event(audit.Ownership, time.Now()))
	Append(t, h, e)
	check(t, h.Close())

	mistaken := Open(t, keeper, audit.Retention{Size: 1})
	Append(t, mistaken)
	check(t, mistaken.Close())

	losses, err := open(t, keeper, audit.Retention{}).Losses(t.Context())
	check(t, err)
	if losses.Removed[audit.Ownership].UnixMicro() < e.End().UnixMicro() || losses.Unreported != 0 || len(losses.Silent) != 0 {
		t.Errorf("got %+v, want only the removal of the event of %v", losses, e.End())
	}
}

func checksWithoutRemoving(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{})
	e := audit.NewEntry(Event(audit.Ownership, time.Now().Add(-time.Hour)))
	Append(t, h, e)
	check(t, h.Close())

	mistaken := open(t, keeper, audit.Retention{Age: 6 * time.Minute, Size: 3 << 19})
	if got, err := mistaken.Check(t.Context()); got != "keeps events for 6 minutes, or less if they need more than 1.5 MiB" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	check(t, mistaken.Close())

	h = Open(t, keeper, audit.Retention{})
	if reach, err := h.Reach(t.Context()); !Has(t, h, e) || len(reach) != 1 {
		t.Errorf("afterwards, the history reaches back to %v, %v", reach, err)
	}
}

func open(t *testing.T, keeper audit.Keeper, r audit.Retention) *history.History {
	return Open(t, keeper, r).(*history.History) //nolint:errcheck,forcetypeassert // all keepers return one
}

func failsWhenClosed(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{})
	check(t, h.Close())
	if page, err := h.Find(t.Context(), audit.Query{}); err == nil {
		t.Errorf("got %v without an error", page)
	}
}

func sameLines(a, b []*audit.Entry) bool {
	return slices.EqualFunc(a, b, func(a, b *audit.Entry) bool { return bytes.Equal(a.Line, b.Line) })
}
