package telemetry

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	topProjects   = 20   // number of projects that get their own label
	maxCandidates = 1000 // maximum number of projects tracked as candidates for a label in the next minute
	other         = "other"
)

// Refusals counts over-quota requests by project. To bound cardinality, only the projects with the most refusals get
// their own label; the rest share the label "other".
//
// The ranking is updated once a minute. When all labels are taken, an unlabeled project needs about twice the refusal
// rate of the lowest-ranked labeled project to replace it. The new project's earlier refusals stay under "other", so no
// series ever decreases. A series that disappears and later returns starts from zero, as it would after a restart.
type Refusals struct {
	*prometheus.CounterVec

	now func() time.Time

	mu         sync.Mutex
	minute     time.Time // start of the current minute
	top        map[uuid.UUID]*topProject
	candidates map[uuid.UUID]candidate
}

type topProject struct {
	label  string
	recent int // number of refusals, halved each minute
}

type candidate struct {
	name   string
	recent int
}

// NewRefusals returns an empty Refusals counter.
func NewRefusals(now func() time.Time) *Refusals {
	refusals := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "gateway_quota_refusals_total",
		Help: `Requests refused by a project or route limit. The 20 projects with the most refusals are reported individually, and the rest as "other".`,
	}, []string{"project"})
	refusals.WithLabelValues(other)
	return &Refusals{
		CounterVec: refusals,
		now:        now,
		top:        map[uuid.UUID]*topProject{},
		candidates: map[uuid.UUID]candidate{},
	}
}

// Count counts a refusal. name may be empty.
func (r *Refusals) Count(project uuid.UUID, name string) {
	if r == nil { // the caller has metrics disabled
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if minute := r.now().Truncate(time.Minute); !minute.Equal(r.minute) {
		r.rank()
		r.decay(minute)
	}
	if len(r.top) < topProjects && r.top[project] == nil {
		r.promote(project, name)
	}

	if p := r.top[project]; p != nil {
		p.recent++
		r.WithLabelValues(p.label).Inc()
		return
	}

	r.WithLabelValues(other).Inc()
	if c, known := r.candidates[project]; known || len(r.candidates) < maxCandidates {
		r.candidates[project] = candidate{name, c.recent + 1}
	}
}

// rank replaces the lowest-ranked labeled projects with candidates that have more refusals.
func (r *Refusals) rank() {
	byRecent := func(a, b uuid.UUID) int { return cmp.Compare(r.candidates[b].recent, r.candidates[a].recent) }
	for _, project := range slices.SortedFunc(maps.Keys(r.candidates), byRecent) {
		least := r.least()
		c := r.candidates[project]
		if c.recent <= r.top[least].recent {
			break
		}

		r.DeleteLabelValues(r.top[least].label)
		delete(r.top, least)
		r.promote(project, c.name)
		r.top[project].recent = 2 * c.recent // match the other decaying counts, which settle at twice the per-minute rate
	}
	clear(r.candidates)
}

func (r *Refusals) decay(minute time.Time) {
	passed := max(0, int(minute.Sub(r.minute)/time.Minute)) // the clock may go backwards
	r.minute = minute
	for _, p := range r.top {
		p.recent >>= passed
	}
}

func (r *Refusals) least() (least uuid.UUID) {
	byRecent := func(a, b uuid.UUID) int { return cmp.Compare(r.top[a].recent, r.top[b].recent) }
	return slices.MinFunc(slices.Collect(maps.Keys(r.top)), byRecent)
}

func (r *Refusals) promote(project uuid.UUID, name string) {
	r.top[project] = &topProject{label: projectLabel(project, name, func(label string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(r.top)), func(t *topProject) bool { return t.label == label })
	})}
}

// projectLabel returns a unique label for a project: its name if possible, otherwise its id.
func projectLabel(project uuid.UUID, name string, taken func(label string) bool) string {
	if _, err := uuid.Parse(name); err != nil && name != "" && name != other && !taken(name) {
		return name
	}
	return project.String()
}

// NewCallerRefusals returns a counter of requests that exceeded a per-caller or per-key limit. They are kept out of the
// Refusals metric so that they don't alert the operator: the project itself still has quota.
func NewCallerRefusals(count func() int64) prometheus.Collector {
	return prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "gateway_caller_refusals_total",
		Help: "Requests refused by a per-caller limit or an API key's own limit, excluding ip_requests_per_minute.",
	}, func() float64 { return float64(count()) })
}
