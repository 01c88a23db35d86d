package console

import (
	"testing"

	"github.com/project-locks/gateway/audit"
)

func TestTiming_DoesNotBlameAPIForStalledUpload(t *testing.T) {
	t.Parallel()
	stalled := audit.Event{Operation: audit.Forward, Status: 408, Code: "request_timeout", DurationMS: 30_101, UpstreamMS: 30_100}
	if got := timingOf(audit.NewEntry(stalled)); got.Text != "" || len(got.Parts) > 0 {
		t.Errorf("timing of a 408: got %+v, want no breakdown and no chart", got)
	}
}
