package jobs

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestRun_DurationHasWholeMilliseconds(t *testing.T) {
	start := time.Now()
	text, err := json.Marshal(Run{StartedAt: start, EndedAt: start.Add(3345 * time.Millisecond)})
	if err != nil || !strings.HasSuffix(string(text), `"duration_seconds":3.345}`) {
		t.Errorf("got %s, %v", text, err)
	}
}
