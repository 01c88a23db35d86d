package auditlog

import (
	"io"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestFlood_IsSummarized(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &testkit.Log{}
		a := New(out, Config{Gateway: "test", Keep: InMemory().Add})
		flood := func(requests int) (lines int) {
			for range requests {
				if a.ChooseDestination(Flood{}, Caller{}, Nowhere) == Everywhere {
					lines++
				}
			}
			return lines
		}
		for _, requests := range []int{1000, 10, 100} { // the last period ends with Close
			if got, want := flood(requests), min(requests, floodEvents); got != want {
				t.Errorf("%d lines for %d requests, want %d", got, requests, want)
			}
			if requests != 100 {
				time.Sleep(floodPeriod + time.Second)
			}
		}
		if err := a.Close(t.Context()); err != nil {
			t.Error(err)
		}
		if out.Count("") != 2 || out.Count(`"requests":950,`) != 1 || out.Count(`"requests":50,`) != 1 {
			t.Errorf("got log:\n%s\nwant only two summaries, of 950 and 50 requests", out)
		}
	})
}

func TestFlood_RecordsEachCallersFirstEventsUpToLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := New(io.Discard, Config{Keep: func(*audit.Entry) {}})
		defer a.Close(t.Context()) //nolint:errcheck // can't fail without a file
		send := func(project, user, requests int) (events int) {
			for range requests {
				if a.ChooseDestination(Flood{ProjectID: strconv.Itoa(project)}, Caller{UserID: strconv.Itoa(user)}, Nowhere) == Everywhere {
					events++
				}
			}
			return events
		}
		crowd := func(project int) (events int) {
			for user := range 2 * maxCallers {
				events += send(project, user, 70)
			}
			return events
		}
		if busy, other := send(-1, 1, 70), send(-1, 2, 5); busy != floodEvents || other != callerEvents {
			t.Errorf("the busy user got %d events, the other user %d; want %d and %d", busy, other, floodEvents, callerEvents)
		}
		time.Sleep(floodPeriod + time.Second)
		all := crowd(0)
		if want := floodEvents + (maxCallers-1)*callerEvents; all != want {
			t.Errorf("one project got %d events, want %d", all, want)
		}
		for project := 1; project < 20; project++ {
			all += crowd(project)
		}
		if want := 20*floodEvents + maxCallerEvents; all != want {
			t.Errorf("20 projects got %d events, want %d", all, want)
		}
	})
}

func TestFlood_RecordsExtraOverQuotaEventsUpToGatewayLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := New(io.Discard, Config{Keep: func(*audit.Entry) {}})
		defer a.Close(t.Context()) //nolint:errcheck // can't fail without a file

		for period := range 2 {
			events := make([]int, 20)
			all := 0
			for project := range events {
				for range 2 * quotaEvents {
					if a.ChooseDestination(Flood{ProjectID: strconv.Itoa(project), OverQuota: true}, Caller{}, Nowhere) == Everywhere {
						events[project]++
						all++
					}
				}
			}

			if events[0] != quotaEvents || events[19] != floodEvents || all != 20*floodEvents+maxQuotaEvents {
				t.Errorf("period %d: 20 projects got %v events; want %d for the first, %d for the last, and %d extra events in total",
					period, events, quotaEvents, floodEvents, maxQuotaEvents)
			}
			time.Sleep(floodPeriod + time.Second)
		}
	})
}

func TestFlood_OverQuotaIsSummarizedOnlyInTheHistory(t *testing.T) {
	out, archive := &testkit.Log{}, InMemory()
	synctest.Test(t, func(t *testing.T) {
		a := New(out, Config{Keep: archive.Add})
		for range quotaEvents + 450 {
			a.AddOverQuota(audit.Event{ProjectID: "p", Status: 429}, Caller{})
		}
		if err := a.Close(t.Context()); err != nil {
			t.Error(err)
		}
	})
	kept := archive.Recent()
	if summary := kept[len(kept)-1]; out.Count("") != quotaEvents+450 || len(kept) != quotaEvents+1 || summary.Requests != 450 || summary.ProjectID != "p" {
		t.Errorf("got %d log lines and %d history events ending in %s, want a line per request and a final summary of 450 requests for project p", out.Count(""), len(kept), summary.Line)
	}
}

func TestFlood_KnownKeyGetsExtraLogLinesButNoExtraHistoryEvents(t *testing.T) {
	const sent = quotaEvents + 450
	for name, c := range map[string]struct {
		projects int
		least    Destination
		lines    int
	}{
		"one project":               {1, Nowhere, quotaEvents},
		"many projects":             {8, Nowhere, 8*floodEvents + maxQuotaEvents},
		"requests that need a line": {1, LogOnly, sent},
	} {
		var out testkit.Log
		var kept []*audit.Entry
		synctest.Test(t, func(t *testing.T) {
			a := New(&out, Config{Keep: func(e *audit.Entry) { kept = append(kept, e) }})
			for project := range c.projects {
				flood := Flood{ProjectID: strconv.Itoa(project), Status: 403, KnownKey: true}
				for range sent {
					a.AddTo(a.ChooseDestination(flood, Caller{}, c.least), audit.Event{Status: 403})
				}
			}
			if err := a.Close(t.Context()); err != nil {
				t.Error(err)
			}
		})

		var logged []*audit.Entry
		for line := range strings.Lines(out.String()) {
			e, err := audit.ParseEntry([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			logged = append(logged, e)
		}

		wantFlood(t, name+", the log", logged, c.lines, c.projects*sent)
		wantFlood(t, name+", the history", kept, c.projects*floodEvents, c.projects*sent)
	}
}

// wantFlood checks how many requests have their own entry and that summaries count the rest.
func wantFlood(t *testing.T, name string, entries []*audit.Entry, wantOwn, wantAll int) {
	t.Helper()
	own, summarized := 0, 0
	for _, e := range entries {
		if e.Summary == "" {
			own++
		}
		summarized += int(e.Requests)
	}

	if own != wantOwn || own+summarized != wantAll {
		t.Errorf("%s has %d individual and %d summarized requests, want %d individual and %d in total", name, own, summarized, wantOwn, wantAll)
	}
}
