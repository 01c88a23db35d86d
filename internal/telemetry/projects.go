package telemetry

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"
)

// TopProjects is a per-project gauge. To bound cardinality, it exports only the projects with the highest values.
type TopProjects struct {
	desc *prometheus.Desc
	age  time.Duration // how long a value is exported after it's set

	mu  sync.Mutex
	top map[uuid.UUID]projectValue
}

type projectValue struct {
	label string
	value float64
	at    time.Time
}

var _ prometheus.Collector = (*TopProjects)(nil)

// NewLeases returns a gauge of the leases each project holds. The store counts them only when a project requests a new
// lease, so the value is as of the last such request.
func NewLeases() *TopProjects {
	desc := prometheus.NewDesc("gateway_project_leases",
		"Leases held by a project as of its last request to this gateway for a new lease, by project name or id. Exported only for the projects with the most leases.",
		[]string{"project"}, nil)
	return newTopProjects(desc, time.Hour)
}

// NewQuotaUse returns a gauge of how much of its lock request quota each project has used.
func NewQuotaUse() *TopProjects {
	desc := prometheus.NewDesc("gateway_project_quota_used_ratio",
		"Fraction of a project's locks_per_minute used in the current minute. Exported only above 0.5, for up to 20 projects.", []string{"project"}, nil)
	return newTopProjects(desc, time.Minute)
}

func newTopProjects(desc *prometheus.Desc, age time.Duration) *TopProjects {
	return &TopProjects{desc: desc, age: age, top: map[uuid.UUID]projectValue{}}
}

// Set records the value of a project. name may be empty.
func (t *TopProjects) Set(project uuid.UUID, name string, value float64) {
	if t == nil { // the caller has metrics disabled
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	p, known := t.top[project]
	if !known {
		// If the list is full, evict the project with the lowest value, unless the new one is no higher.
		if len(t.top) == topProjects {
			least, lowest := project, value
			for id, p := range t.top {
				if p.value < lowest {
					least = id
					lowest = p.value
				}
			}
			if least == project {
				return
			}
			delete(t.top, least)
		}

		p.label = projectLabel(project, name, func(label string) bool {
			return slices.ContainsFunc(slices.Collect(maps.Values(t.top)), func(p projectValue) bool { return p.label == label })
		})
	}

	p.value = value
	p.at = time.Now()
	t.top[project] = p
}

// Describe implements prometheus.Collector.
func (t *TopProjects) Describe(ch chan<- *prometheus.Desc) { ch <- t.desc }

// Collect implements prometheus.Collector.
func (t *TopProjects) Collect(ch chan<- prometheus.Metric) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.top, func(_ uuid.UUID, p projectValue) bool { return time.Since(p.at) > t.age })
	for _, p := range t.top {
		ch <- prometheus.MustNewConstMetric(t.desc, prometheus.GaugeValue, p.value, p.label)
	}
}
