package auditcmd

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/records/fleet"
)

// newStreamFixture returns a trafficFixture whose history also has an end event for the slow request, 9 s after it arrived.
func newStreamFixture(t *testing.T) (s *trafficFixture, arrival time.Time) {
	s = newTrafficFixture(t)
	arrival = s.search.Archive.Recent()[0].Time
	s.search.Archive.Add(audit.NewEntry(audit.Event{
		RequestID: slowRequest, Time: arrival.Add(9 * time.Second), Operation: audit.Stream, ProjectID: historytest.Project,
		Method: "GET", Path: "/search", Status: 200, Reason: "key revoked",
		EndedBy: eventcode.ByPolicy, FirstByteMS: 2000, TotalMS: 9000, BytesSent: 500,
	}))
	return s, arrival
}

func TestTrafficCommand_SummarizesStreams(t *testing.T) {
	s, _ := newStreamFixture(t)
	s.fleet = []fleet.Gateway{{OpenStreams: 1}, {OpenStreams: 2}, {OpenStreams: 50, Silent: true}}

	s.check(t, "traffic ADMIN", true, "8 requests from", "Open streams: 3 ",
		"ENDPOINT STREAMS ENDED BY API CLIENT CLOSED CUT BY POLICY FIRST BYTE P95 TOTAL P50 TOTAL P95 TIME SHARE SENT "+
			"GET /search 1 0 0 1 2.0 s 9.0 s 9.0 s 100% 500 B")
	s.check(t, "traffic ADMIN --csv", true, "slowest_request_id,streams,", slowRequest+",1,0,1,0,2000,9000,9000,9000,500,0,"+slowRequest)
	s.check(t, "traffic ADMIN --json", true, `"streams":0,"ended_by_client":0,`, `"bytes_sent":null,`, `"stream_total_ms":9000,`)
}

func TestAuditCommand_DescribesTheEndOfAStream(t *testing.T) {
	s, arrival := newStreamFixture(t)
	row := arrival.UTC().Format(arrivalLayout) + " " + slowRequest + " - billing stream GET /search - - 200 " +
		"ended by the policy after 9.0 s; first byte after 2.0 s, 500 B sent (key revoked)"

	for _, flags := range []string{slowRequest, "--longer-than 8s", "--operation stream"} {
		s.check(t, "audit ADMIN "+flags, true, row)
	}
	s.check(t, "audit ADMIN --longer-than 9s", true, "No events found")
	s.check(t, "audit ADMIN --slower-than 8s", true, "No events found")
}
