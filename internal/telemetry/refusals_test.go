package telemetry

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// refusals wraps Refusals with a clock that the test controls.
type refusals struct {
	*Refusals
	t        *testing.T
	clock    time.Time
	previous map[string]float64
}

func newRefusals(t *testing.T) *refusals {
	r := &refusals{t: t, clock: time.Date(2026, 7, 20, 14, 0, 0, 0, time.UTC), previous: map[string]float64{}}
	r.Refusals = NewRefusals(func() time.Time { return r.clock })
	return r
}

func (r *refusals) count(project uuid.UUID, times int) {
	for range times {
		r.Count(project, "")
	}
}

// collect returns the count for each label. It checks that the series are unique, bounded in number and never decrease.
func (r *refusals) collect() map[string]float64 {
	r.t.Helper()
	ch := make(chan prometheus.Metric, 2*topProjects)
	r.Collect(ch)
	close(ch)
	counts := map[string]float64{}
	for metric := range ch {
		var m dto.Metric
		if err := metric.Write(&m); err != nil {
			r.t.Fatal(err)
		}
		label, value := m.GetLabel()[0].GetValue(), m.GetCounter().GetValue()
		if _, twice := counts[label]; twice {
			r.t.Errorf("duplicate series %s", label)
		}
		if value < r.previous[label] {
			r.t.Errorf("series %s fell from %v to %v", label, r.previous[label], value)
		}
		counts[label] = value
	}
	if len(counts) > topProjects+1 {
		r.t.Errorf("Collect: got %d series, want at most %d", len(counts), topProjects+1)
	}
	r.previous = counts
	return counts
}

func TestRefusals_UsesProjectNames(t *testing.T) {
	r := newRefusals(t)
	ids := []uuid.UUID{uuid.New(), uuid.New(), uuid.New(), uuid.New(), uuid.New()}
	for i, name := range []string{"billing", "", "billing", "other", ids[0].String()} {
		r.Count(ids[i], name)
		r.Count(ids[i], name)
	}
	got := r.collect()
	for label, count := range map[string]float64{
		"billing": 2, ids[1].String(): 2,
		ids[2].String(): 2, // duplicate name
		ids[3].String(): 2, // reserved name
		ids[4].String(): 2, // looks like an id
		"other":         0,
	} {
		if got[label] != count {
			t.Errorf("%s: %v refusals, want %v", label, got[label], count)
		}
	}
}

func TestRefusals_BoundsSeries(t *testing.T) {
	r := newRefusals(t)
	const projects = 5000
	for range 10 {
		for range projects {
			r.count(uuid.New(), 1)
		}
		r.collect()
		if len(r.candidates) > maxCandidates {
			t.Fatalf("after refusing many projects: got %d candidates, want at most %d", len(r.candidates), maxCandidates)
		}
		r.clock = r.clock.Add(time.Minute)
	}
	sum := 0.0
	for _, value := range r.collect() {
		sum += value
	}
	// Replacing a label discards its count, so the total may be slightly low.
	if sum > 10*projects || sum < 10*projects-10*topProjects {
		t.Errorf("%v refusals in total, want about %d", sum, 10*projects)
	}
}

func TestRefusals_LabelsMostRefusedProject(t *testing.T) {
	r := newRefusals(t)
	for i := range topProjects {
		r.Count(uuid.New(), fmt.Sprintf("early %d", i))
	}
	flood := uuid.New()
	r.count(flood, 100)
	if got := r.collect(); got["other"] != 100 || got[flood.String()] != 0 {
		t.Fatalf("first minute: got %v, want the flood's 100 refusals under other", got)
	}
	r.clock = r.clock.Add(time.Minute)
	r.count(flood, 100)
	if got := r.collect(); got["other"] != 100 || got[flood.String()] != 100 {
		t.Fatalf("second minute: got %v, want 100 under other and 100 under the flooding project's id", got)
	}
}

func TestRefusals_KeepsLabelsStableWhenProjectsTie(t *testing.T) {
	r := newRefusals(t)
	projects := make([]uuid.UUID, 2*topProjects)
	for i := range projects {
		projects[i] = uuid.New()
	}
	r.count(projects[0], 1)
	for range 20 {
		for _, p := range projects {
			r.count(p, 50)
		}
		r.clock = r.clock.Add(time.Minute)
	}
	got := r.collect()
	for _, p := range projects[:topProjects] {
		if got[p.String()] < 1000 {
			t.Errorf("%v refusals under a label that should have stayed, want at least 1000", got[p.String()])
		}
	}
}

func TestRefusals_ReplacesQuietProject(t *testing.T) {
	r := newRefusals(t)
	for range topProjects {
		r.count(uuid.New(), 1000)
	}
	r.clock = r.clock.Add(time.Hour)
	late := uuid.New()
	r.count(late, 2)
	r.clock = r.clock.Add(time.Minute)
	r.count(late, 2)
	if got := r.collect(); got[late.String()] != 2 || got["other"] != 2 {
		t.Errorf("after a quiet hour: got %v, want 2 under other and 2 under the new project's id", got)
	}
}
