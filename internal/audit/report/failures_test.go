package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

func times(n int, e audit.Event) []audit.Event { return slices.Repeat([]audit.Event{e}, n) }

func TestFailures_SentenceReportsAccurateCounts(t *testing.T) {
	pay := audit.Event{Method: "POST", Path: "/orders/17/pay", Route: "/", Status: 502}
	poll := audit.Event{Method: "GET", Path: "/poll", Route: "/poll", Status: 503}
	left := audit.Event{Status: 499, Code: "client_left", DurationMS: 2000}
	noFailures := []audit.Event{
		{Status: 499, Code: "client_left", DurationMS: 1999}, {Status: 500, Code: eventcode.Incomplete}, {Status: 503, Operation: audit.Registry},
	}
	tenPayments := times(10, pay)

	for name, c := range map[string]struct {
		events  []audit.Event
		ignored string // route whose alarm is turned off
		want    string // text that follows "In the last 5 minutes, "
	}{
		"nine":          {slices.Concat(times(9, pay), noFailures), "", ""},
		"ten":           {tenPayments, "", "10 requests failed; all of them were POST /orders/{id}/pay."},
		"two endpoints": {slices.Concat(times(3, pay), times(8, left)), "", "11 requests failed; 8 of them were GET /a."},
		"a tie":         {slices.Concat(times(5, pay), times(5, left)), "", "10 requests failed; 5 of them were GET /a."},
		"no alarm":      {slices.Concat(times(20, poll), tenPayments), "/poll", "10 requests failed; all of them were POST /orders/{id}/pay."},
		"only a flood":  {[]audit.Event{summary(5000, 503, "")}, "", "5,000 requests failed."},
		"a flood": {
			append(times(10, pay), summary(90, 502, "")), "", "100 requests failed; at least 10 of them were POST /orders/{id}/pay.",
		},
		"a flood that may belong to an ignored route": {
			append(times(10, pay), summary(90, 503, "")), "/poll", "at least 10 requests failed; at least 10 of them were POST /orders/{id}/pay.",
		},
		"a flood of client disconnects": {
			append(times(10, left), summary(90, 499, "p")), "", "at least 10 requests failed; at least 10 of them were GET /a.",
		},
	} {
		ignored := map[string]bool{}
		if c.ignored != "" {
			ignored[c.ignored] = true
		}
		f := NewFailures(ignored)
		for _, e := range c.events {
			f.Add(entry(e))
		}

		if got := f.Sentence(SearchedEvents{Span: 5 * time.Minute}); strings.TrimPrefix(got, "In the last 5 minutes, ") != c.want {
			t.Errorf("%s: got %q, want it to end with %q", name, got, c.want)
		}
	}
}

func TestFailureStatuses_SelectEveryFailure(t *testing.T) {
	for status := 100; status < 600; status++ {
		for _, code := range []string{"", "client_left"} {
			e := entry(audit.Event{Status: status, Code: code, DurationMS: 5000})
			if hasFailed(&e.Event) && !(audit.Query{AnyStatus: FailureStatuses}).Matches(e) {
				t.Errorf("status %d counts as a failure, but FailureStatuses doesn't select it", status)
			}
		}
	}
}
