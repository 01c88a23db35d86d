package auditlog

import (
	"context"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
)

// lossy is a history that reports losses and counts its writes.
type lossy struct {
	freezable
	losses history.Losses
	writes atomic.Int64
}

func (h *lossy) Losses(context.Context) (history.Losses, error) { return h.losses, nil }

func (h *lossy) Append(ctx context.Context, entries []*audit.Entry) error {
	h.writes.Add(1)
	return h.freezable.Append(ctx, entries)
}

func TestCoverage_ReportsLossOnlyToSearchesItAffects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		for want, losses := range map[string]history.Losses{
			"At least 3 events were dropped": {Unreported: 3},
			"Gateway host-7 has crashed":     {Silent: []history.SilentGateway{{Gateway: "host-7", Due: now}}},
			"renewals up to 00:00:00 UTC":    {Removed: map[audit.Class]time.Time{audit.Renewal: now}},
		} {
			c, err := newSharedArchive(t, &lossy{losses: losses}, io.Discard).Coverage(t.Context())
			if err != nil || !strings.Contains(c.String(), want) {
				t.Errorf("Coverage = %q, %v; want it to contain %q", c, err, want)
			}
			later := []*audit.Entry{audit.NewEntry(historytest.Event(audit.Renewal, now.Add(time.Hour)))}
			for name, search := range map[string]struct {
				query      audit.Query
				page       audit.Page
				incomplete bool
			}{
				"an ID that isn't found":     {audit.Query{RequestID: "id"}, audit.Page{}, true},
				"an ID found after the loss": {audit.Query{RequestID: "id"}, audit.Page{Entries: later}, false},
				"starting before the loss":   {audit.Query{Since: now.Add(-time.Second)}, audit.Page{Entries: later}, true},
				"starting after the loss":    {audit.Query{Since: now.Add(time.Second)}, audit.Page{}, false},
				"a full page after the loss": {audit.Query{}, audit.Page{Entries: later, Next: later[0].Position()}, false},
			} {
				if got := c.Incomplete(search.query, search.page); strings.Contains(got, want) != search.incomplete {
					t.Errorf("loss %q, search %q: got warning %q, want the loss reported: %t", want, name, got, search.incomplete)
				}
			}
		}
	})
}

func TestCoverage_ReportsSingleStartTimeUnlessEventsWereDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		at := func(hour time.Duration) time.Time { return time.Now().Add(hour * time.Hour) } // the clock starts at midnight
		c := Coverage{Shared: true, Reach: map[audit.Class]time.Time{audit.Ownership: at(1), audit.Forwarded: at(3)}}
		check := func(text string, reach time.Time) {
			t.Helper()
			if got := c.ReachFor(audit.Query{}); c.String() != text || !got.Equal(reach) {
				t.Errorf("the coverage is %q, and complete from %v; want %q and %v", c, got, text, reach)
			}
		}
		check("The history begins at 01:00 UTC.", at(1))

		c.Reach[audit.Renewal] = at(-1)
		c.removed = map[audit.Class]time.Time{audit.Forwarded: at(2)}
		check("The history begins at 1999-12-31 23:00 UTC. "+
			"To stay within its size or age limit, the history has deleted forwarded requests up to 02:00:00 UTC.", at(3))
	})
}

func TestReadTraffic_WarnsAboutLossesButNotAboutNewHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		hourAgo := now.Add(-time.Hour)
		for name, c := range map[string]struct {
			losses history.Losses
			want   string // empty for no warning
		}{
			"a new history":           {history.Losses{Cutoff: hourAgo}, ""},
			"removed for their age":   {history.Losses{Cutoff: hourAgo, Expired: []audit.Class{audit.Forwarded}}, "have expired from the history"},
			"removed before the span": {history.Losses{Cutoff: now.AddDate(0, 0, -7), Expired: []audit.Class{audit.Forwarded}}, ""},
			"removed for space":       {history.Losses{Removed: map[audit.Class]time.Time{audit.Forwarded: hourAgo}}, "has deleted forwarded requests"},
			"successes were removed":  {history.Losses{Removed: map[audit.Class]time.Time{audit.Routine: hourAgo}}, "has deleted successful forwarded requests"},
			"only locks were removed": {history.Losses{Removed: map[audit.Class]time.Time{audit.Renewal: hourAgo}}, ""},
			"dropped":                 {history.Losses{Unreported: 3}, "3 events were dropped"},
		} {
			search := Search{Archive: newSharedArchive(t, &lossy{losses: c.losses}, io.Discard)}
			source, err := search.ReadTraffic(t.Context(), audit.Query{Since: now.Add(-2 * time.Hour)}, time.Second, func(*audit.Entry) {})
			if got := strings.Join(source.Losses, " "); err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("%s: got %q and the error %v, want %q", name, got, err, c.want)
			}
		}
	})
}

func TestCoverage_ReportsEventsEvictedFromMemory(t *testing.T) {
	a := &Archive{recent: newRecentEntries(1, recentBytes)}
	for _, want := range []bool{false, true} {
		add(a, audit.Renewal)
		c, _ := a.Coverage(t.Context())
		if got := c.Incomplete(audit.Query{}, audit.Page{}); (got != "") != want {
			t.Errorf("Incomplete = %q, want a loss reported: %t", got, want)
		}
	}
}

func TestWriter_RarelyWritesWhileIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &lossy{}
		a := newSharedArchive(t, h, io.Discard)
		time.Sleep(time.Hour - time.Second)
		if got := h.writes.Swap(0); got != 12 {
			t.Errorf("%d writes in an idle hour, want 12", got)
		}
		add(a, audit.Ownership)
		time.Sleep(5 * time.Second)
		if got := h.writes.Load(); got != 3 {
			t.Errorf("5 s after an event: got %d writes, want 3: one for the event and two that can free space for its lease", got)
		}
	})
}
