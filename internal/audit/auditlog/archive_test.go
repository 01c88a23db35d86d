package auditlog

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/testkit"
)

// freezable is a history that can stop responding.
type freezable struct {
	frozen  atomic.Bool
	mu      sync.Mutex
	entries []*audit.Entry
}

func (h *freezable) use(ctx context.Context, do func()) error {
	if h.frozen.Load() {
		<-ctx.Done()
		return ctx.Err()
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
	return nil
}

func (h *freezable) Append(ctx context.Context, entries []*audit.Entry) error {
	return h.use(ctx, func() { h.entries = append(h.entries, entries...) })
}

func (h *freezable) Find(ctx context.Context, q audit.Query) (page audit.Page, err error) {
	err = h.use(ctx, func() { page = q.Select(h.entries) })
	return page, err
}

func (h *freezable) Reach(ctx context.Context) (reach map[audit.Class]time.Time, err error) {
	err = h.use(ctx, func() { reach = reachOf(h.entries) })
	return reach, err
}

func (*freezable) Close() error { return nil }

func newSharedArchive(t *testing.T, h audit.History, log io.Writer) *Archive {
	a := Shared(h, "gateway-1", slog.New(slog.NewTextHandler(log, nil)))
	t.Cleanup(func() {
		if err := a.Close(); err != nil {
			t.Error(err)
		}
	})
	return a
}

func add(a *Archive, class audit.Class) *audit.Entry {
	e := historytest.Entries(class, 1)[0]
	a.Add(e)
	return e
}

func getAudit(t *testing.T, a *Archive, query string) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	a.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/audit?"+query, nil))
	return response
}

func TestArchive_WritesQueuedEventsAfterOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, log := &freezable{}, &testkit.Log{}
		h.frozen.Store(true)
		a, other := newSharedArchive(t, h, log), newSharedArchive(t, h, io.Discard)
		early := add(a, audit.Unchanged)
		time.Sleep(time.Minute)

		start := time.Now()
		a.Add(&audit.Entry{Line: make([]byte, queueBytes)})
		late, owned := add(a, audit.Renewal), add(a, audit.Ownership)
		if time.Since(start) != 0 || a.Err() == nil || a.Dropped() != 1 {
			t.Errorf("overflowing the queue: took %v with %d dropped events and error %v, want no delay, 1 dropped event and an error", time.Since(start), a.Dropped(), a.Err())
		}
		if got := getAudit(t, a, "request_id="+early.RequestID); got.Code != http.StatusOK || got.Header().Get(headerIncomplete) == "" {
			t.Errorf("search at the event's own gateway: got status %d and headers %v, want 200 marked as incomplete", got.Code, got.Header())
		}
		if got := getAudit(t, other, "request_id="+early.RequestID); got.Code != http.StatusServiceUnavailable {
			t.Errorf("search at another gateway: got status %d and body %s, want 503", got.Code, got.Body)
		}

		h.frozen.Store(false)
		time.Sleep(time.Minute)
		if !historytest.Has(t, h, early) || !historytest.Has(t, h, owned) || a.Err() != nil || a.Waiting() != 0 || log.Count("") != 2 {
			t.Errorf("after the outage: %d events are queued, want none, both events stored, no error and two log lines:\n%s", a.Waiting(), log)
		}
		got := getAudit(t, other, "request_id="+late.RequestID)
		if got.Body.String() != "[\n]\n" || got.Header().Get(headerDropped) != "1" ||
			!strings.Contains(got.Header().Get(headerCoverage), "The history begins at 00:00 UTC. At least 1 event was dropped") {
			t.Errorf("search for the dropped event: got body %s and headers %v, want an empty list and a report of 1 dropped event", got.Body, got.Header())
		}
	})
}

func TestArchive_FullQueueDropsSuccessesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &freezable{}
		h.frozen.Store(true)
		a := newSharedArchive(t, h, io.Discard)

		added := map[audit.Class]int64{audit.Routine: 50_000, audit.Unchanged: 15_000} // 23 MiB and 7 MiB
		for _, class := range []audit.Class{audit.Routine, audit.Unchanged} {
			e := historytest.Entries(class, 1)[0]
			for range added[class] {
				a.Add(e)
			}
			time.Sleep(time.Minute)
		}
		if got := a.state().bytes; got > queueBytes+1000 {
			t.Errorf("the queue holds %d bytes, want about %d at most", got, queueBytes)
		}

		h.frozen.Store(false)
		time.Sleep(time.Minute)
		stored := map[audit.Class]int64{}
		_ = h.use(t.Context(), func() {
			for _, e := range h.entries {
				stored[e.Class()] += max(1, e.Dropped)
			}
		})
		if stored[audit.Unchanged] != added[audit.Unchanged] || stored[audit.Routine]+stored[audit.Gap] != added[audit.Routine] {
			t.Errorf("after adding %v: got %v, want every refusal, and a gap for the missing successes", added, stored)
		}
	})
}

func TestArchive_CloseWritesLastEventsOrTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, frozen := range []bool{false, true} {
			h, start := &freezable{}, time.Now()
			h.frozen.Store(frozen)
			a := Shared(h, "gateway-1", slog.New(slog.DiscardHandler))
			add(a, audit.Ownership)
			if err := a.Close(); (err != nil) != frozen || (len(h.entries) == 0) != frozen || time.Since(start) > closeTimeout {
				t.Errorf("Close with frozen=%t: got error %v after %v, want it to return within closeTimeout and to fail and lose the event only if frozen", frozen, err, time.Since(start))
			}
		}
	})
}

func TestArchive_PagesThroughQueuedAndStoredEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newSharedArchive(t, &freezable{}, io.Discard)
		var got, want []audit.Event
		for range 10 {
			want = append(want, add(a, audit.Renewal).Event)
			time.Sleep(writeInterval / 6)
		}
		for cursor, more := "", true; more; more = cursor != "" {
			response := getAudit(t, a, "since=1d&limit=3&project="+strings.ToUpper(historytest.Project)+"&cursor="+cursor)
			var page []audit.Event
			if err := json.Unmarshal(response.Body.Bytes(), &page); err != nil || len(page) > 3 {
				t.Fatalf("reading a page: got %s and error %v, want at most 3 events", response.Body, err)
			}
			got, cursor = append(page, got...), response.Header().Get(headerCursor)
		}
		if !slices.Equal(got, want) {
			t.Errorf("reading all pages: got events %v, want %v", got, want)
		}
	})
}

func TestArchive_ValidatesQuery(t *testing.T) {
	for query, want := range map[string]string{
		"since=2026-12-17T02:00:00+01:00":           "[\n]",
		"since=2026-12-17":                          "[\n]",
		"since=soon":                                "'since' must be",
		"since=1d&project_id=billing":               `is not a parameter; use \"project\"`,
		"since=2026-12-17&until=2026-12-17":         "'until' must be later",
		"status=4":                                  "'status' must be",
		"path=https://api.test/orders":              "'path' must be a path prefix",
		"path=/locks/report":                        "use the 'project' and 'lock' filters",
		"user=":                                     "'user' must be",
		"user=bob*":                                 "without a '*'",
		"key=sk-eyJh.eyJi.c":                        "not the key itself",
		"lock=*port&project=" + historytest.Project: "a prefix followed by '*'",
		"limit=5":                                   "specify at least one of",
		"since=-1h":                                 "'since' must be",
		"project=billing":                           "there is no project named",
		"lock=report":                               "the 'lock' filter also requires 'project'",
		"since=1h&limit=10001":                      "'limit' must be",
		"since=1h&cursor=1.2x":                      "'cursor' must be",
	} {
		if got := getAudit(t, InMemory(), query).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q", query, got, want)
		}
	}
}

// shortPages is a history whose first page is empty and stops at end. Its second page is empty too.
type shortPages struct {
	freezable
	end audit.Position
}

func (h *shortPages) Find(_ context.Context, q audit.Query) (audit.Page, error) {
	if q.Before.IsZero() {
		return audit.Page{Next: h.end}, nil
	}
	return audit.Page{}, nil
}

func TestArchive_ReturnsQueuedEventOnPageCoveringItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &shortPages{end: audit.Position{UnixNano: time.Now().Add(time.Second).UnixNano()}}
		a := newSharedArchive(t, h, io.Discard)
		synctest.Wait()
		add(a, audit.Renewal)
		first, _ := a.Find(t.Context(), audit.Query{})
		second, _ := a.Find(t.Context(), audit.Query{Before: first.Next})
		if len(first.Entries) != 0 || len(second.Entries) != 1 {
			t.Errorf("the two pages have %d and %d events, want 0 and 1", len(first.Entries), len(second.Entries))
		}
	})
}
