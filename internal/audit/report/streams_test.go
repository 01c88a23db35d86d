package report

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// ended returns the end event of a stream that began at the start time.
func ended(path, by string, seconds int) audit.Event {
	return audit.Event{
		RequestID: fmt.Sprint(path, seconds), Operation: audit.Stream, Time: start.Add(time.Duration(seconds) * time.Second),
		ProjectID: "p", CredentialKind: "service_role", Method: "GET", Path: path, Upstream: "api:80",
		EndedBy: by, FirstByteMS: 500, TotalMS: float64(seconds) * 1000, BytesSent: 100,
	}
}

func endedFlood(streams int64) audit.Event {
	e := summary(streams, 200, "p")
	e.Operation = audit.Stream
	e.EndedBy = eventcode.ByPolicy
	return e
}

// onlyCredits is the end event of a response that is too short to be a stream.
var onlyCredits = audit.Event{Operation: audit.Stream, ProjectID: "p", CredentialKind: "service_role", TotalMS: 20, BytesSent: 80, Credits: 7}

func TestStreams_NeverCountAsRequests(t *testing.T) {
	request := audit.Event{ProjectID: "p", CredentialKind: "service_role", Upstream: "api:80", DurationMS: 15, UpstreamMS: 14}
	failure := request
	failure.Status = 500
	failedStream := ended("/a", eventcode.ByAPI, 3)
	failedStream.Status = 500
	ends := []audit.Event{ended("/a", eventcode.ByPolicy, 9), failedStream, endedFlood(40), onlyCredits}

	for name, requests := range map[string][]audit.Event{"all": {request, request, failure}, "only errors": {failure}} {
		withEnds := slices.Concat(requests, ends)
		for _, by := range Dimensions {
			spec, files := Spec{By: by}, Source{IsFiles: true}
			want, got := build(spec, files, requests...), build(spec, files, withEnds...)

			wantTotal, gotTotal := want.Table(OrderRequests, 1).Total, got.Table(OrderRequests, 1).Total
			gotTotal.Streams = wantTotal.Streams
			if gotTotal != wantTotal || !slices.Equal(got.Caveats, want.Caveats) {
				t.Errorf("%s by %s: end events change the total to %+v with caveats %q, want %+v with caveats %q", name, by, gotTotal, got.Caveats, wantTotal, want.Caveats)
			}
		}

		if got, want := trialOutcome(withEnds), trialOutcome(requests); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: end events change a trial to %+v, want %+v", name, got, want)
		}
	}

	failures := NewFailures(nil)
	for range minFailures {
		failures.Add(entry(failedStream))
	}
	if sentence := failures.Sentence(SearchedEvents{}); sentence != "" {
		t.Errorf("end events count as failed requests: %s", sentence)
	}
}

// trialOutcome returns the outcome of a trial limit of one request per minute, or nil if the events aren't enough to tell.
func trialOutcome(events []audit.Event) *Outcome {
	trial := NewTrial(Spec{}, Limit{"requests_per_minute", 1})
	for _, e := range events {
		trial.Add(entry(e))
	}
	outcome, _ := trial.Outcome(Source{IsFiles: true})
	return outcome
}

func TestStreams_AreTotaledPerRow(t *testing.T) {
	broken := ended("/chat", eventcode.ByAPI, 1)
	broken.Operation = audit.Forward
	broken.Code = eventcode.Incomplete
	socket := ended("/socket", eventcode.ByShutdown, 10)
	socket.FirstByteMS = 0
	socket.BytesReceived = 70

	r := build(Spec{By: ByEndpoint}, Source{}, audit.Event{}, onlyCredits, broken, socket, endedFlood(40),
		ended("/chat", eventcode.ByAPI, 9), ended("/chat", eventcode.ByClient, 9), ended("/chat", eventcode.ByPolicy, 11))
	rows := r.Table(OrderRequests, math.MaxInt).Streams.Rows

	var got []string
	for _, row := range rows {
		s := row.Streams
		got = append(got, fmt.Sprint(row.Name, " ", s.Ends, " ", []any{s.FirstByteP95, s.P95, s.TotalTime, s.TimeShare, s.Sent, s.Received, s.LongestID}))
	}
	want := []string{
		"GET /chat {4 2 1 1 0} [500 ms 11.0 s 30.0 s 75% 400 0 /chat11]",
		"GET /socket {1 0 0 0 1} [ 10.0 s 10.0 s 25% 100 70 /socket10]",
		"(no details) {40 0 0 40 0} [    -1 -1 ]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the rows with streams are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	if rest := r.Table(OrderRequests, 1).Streams.Rest; rest.Name != "(2 more rows)" || rest.Streams.Count != 41 {
		t.Errorf("after the first row comes %s with %d streams, want (2 more rows) with 41", rest.Name, rest.Streams.Count)
	}
}

func TestStreams_TableAppearsOnlyIfAStreamEnded(t *testing.T) {
	if table := build(Spec{By: ByProject}, Source{}, onlyCredits).Table(OrderRequests, 1); table.Streams != nil || len(table.Rows) > 0 {
		t.Errorf("an end event with only credits gives the rows %+v and the streams %+v, want neither", table.Rows, table.Streams)
	}

	r := build(Spec{By: ByMinute}, Source{}, ended("/chat", eventcode.ByAPI, 150))
	if r.IsEmpty() || r.HasRequests() {
		t.Errorf("a report with only a stream's end event: got IsEmpty = %t and HasRequests = %t, want both false", r.IsEmpty(), r.HasRequests())
	}
	if rows := r.Table(OrderRequests, 1).Streams.Rows; rows[0].Name != "2026-12-17 04:53" {
		t.Errorf("a stream that began before the span: got row %q, want 2026-12-17 04:53, the minute it ended", rows[0].Name)
	}
}

func TestStreams_WarnAboutMissingData(t *testing.T) {
	cut := ended("/chat", eventcode.ByPolicy, 9)
	for want, r := range map[string]*Report{
		"filtered fields: 40 streams": build(Spec{Filter: audit.Query{PathPrefix: "/chat"}}, Source{}, cut, endedFlood(40)),
		"Only recorded streams":       build(Spec{}, Source{Omits: "Successes aren't recorded."}, cut),
	} {
		if said := fmt.Sprint(r.Caveats, r.Table(OrderRequests, 1).Streams.Note); !strings.Contains(said, want) {
			t.Errorf("the report says %s, want %q", said, want)
		}
	}
}
