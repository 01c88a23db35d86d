package console

import (
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/report"
)

// Timing is a breakdown of where a request spent its time.
type Timing struct {
	Text  string // empty if the event has no timing breakdown
	Parts []TimingPart
	Note  string
}

// TimingPart is one segment of a Timing's bar. X and Width are percentages.
type TimingPart struct {
	Series
	X, Width float64
}

func timingOf(e *audit.Entry) Timing {
	switch {
	case e.Operation != audit.Forward:
		return Timing{}
	case e.Code == eventcode.Incomplete:
		return Timing{Note: "This duration includes the response body, up to the point where it was interrupted."}
	}

	t := Timing{Text: report.Times(&e.Event), Note: "Latency is measured up to the response headers."}
	overhead := report.Overhead(&e.Event)
	if overhead == report.Unknown || e.Code == eventcode.RequestTimeout {
		return t
	}

	t.Note += " Overhead includes time spent in the store."
	total := float64(overhead) + e.QueueMS + e.UpstreamMS
	var x float64
	add := func(part Series, ms float64) {
		width := 100 * ms / total
		t.Parts = append(t.Parts, TimingPart{part, x, width})
		x += width
	}
	add(Series{"overhead", "overhead"}, float64(overhead))
	add(Series{"queue", "queue"}, e.QueueMS)
	add(Series{"api", "API"}, e.UpstreamMS)
	return t
}
