package console

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
)

func TestRequest_SaysThatItsCreditsAreAnEstimate(t *testing.T) {
	f := newFixture(t)
	for isEstimated, want := range map[bool]string{true: "an estimate", false: "!an estimate"} {
		id := uuid.NewString()
		f.log(audit.Event{RequestID: id, Time: time.Now(), Operation: audit.Stream, Status: 200, Credits: 700, CostEstimated: isEstimated})
		f.wantOrder("/requests/"+id, "<dt>Credits</dt><dd>700", want)
	}
}
