package auditlog

import (
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/eventcode"
)

func TestResult_DescribesTheEndOfAStream(t *testing.T) {
	for want, e := range map[string]audit.Event{
		"ended by the API after 3.0 s; first byte after 1.0 s, 500 B sent": {
			Operation: audit.Stream, EndedBy: eventcode.ByAPI, FirstByteMS: 1000, TotalMS: 3000, BytesSent: 500,
		},
		"ended by the policy after 3.0 s; nothing sent, 12 MB received": {
			Operation: audit.Stream, EndedBy: eventcode.ByPolicy, TotalMS: 3000, BytesReceived: 12_345_678,
		},
		"failed: the response was interrupted; ended by the API after 20 ms; first byte after 10 ms, 12 kB sent": {
			Operation: audit.Forward, Code: eventcode.Incomplete, EndedBy: eventcode.ByAPI, FirstByteMS: 10, TotalMS: 20, BytesSent: 12_345,
		},
		"the response ended after 20 ms": {Operation: audit.Stream, TotalMS: 20, BytesSent: 80, Credits: 7},
	} {
		if got := Result(audit.NewEntry(e)); got != want {
			t.Errorf("the result of %s is %q, want %q", audit.NewEntry(e).Line, got, want)
		}
	}
}

func TestResult_NamesTheGroupOrTheRouteOfALimit(t *testing.T) {
	for group, want := range map[string]string{
		"heavy": "refused by requests_per_hour of the group heavy",
		"":      "refused by requests_per_hour of the route /export",
	} {
		e := audit.NewEntry(audit.Event{Status: 429, Route: "/export", Limit: "route_requests_per_hour", LimitGroup: group})
		if got := Result(e); got != want {
			t.Errorf("the result of %s is %q, want %q", e.Line, got, want)
		}
	}
}
