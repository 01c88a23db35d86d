package jobs

import (
	"encoding/json"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestRun_EncodesDurationWithMillisecondPrecision(t *testing.T) {
	start := time.Now()
	text, err := json.Marshal(Run{StartedAt: start, EndedAt: start.Add(3345 * time.Millisecond)})
	if err != nil || !strings.HasSuffix(string(text), `"duration_seconds":3.345}`) {
		t.Errorf("marshaling a run: got %s, %v; want duration_seconds 3.345", text, err)
	}
}

func TestRow_FailingSinceIsTheFirstFailureAfterASuccess(t *testing.T) {
	start := time.Now()
	at := func(minute time.Duration) *Run {
		return &Run{StartedAt: start.Add(minute * time.Minute), EndedAt: start.Add(minute*time.Minute + time.Second)}
	}

	v := newView(slog.New(slog.DiscardHandler))
	for _, step := range []struct {
		name                    string
		success, failure, first *Run
	}{
		{"first failure", nil, at(0), at(0)},
		{"failed retry", nil, at(5), at(0)},
		{"success and failure between two reads", at(10), at(15), at(15)},
		{"another failed retry", at(10), at(20), at(15)},
		{"success", at(25), at(20), &Run{}},
	} {
		v.set(id{}, status{record: record{OverdueSeconds: 86400, LastSuccess: step.success, LastFailure: step.failure}}, start)
		if got := v.jobs[id{}].FailingSince; !got.Equal(step.first.EndedAt) {
			t.Errorf("%s: FailingSince is %v, want %v", step.name, got, step.first.EndedAt)
		}
	}
}
