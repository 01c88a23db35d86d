package telemetry

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// breakdown is a counter and a histogram, both labeled by route name or by instance name. It isn't safe for concurrent use.
type breakdown struct {
	total    *prometheus.CounterVec   // labeled by name, status and (for routes) error code
	duration *prometheus.HistogramVec // labeled by name only

	labels map[string]string        // label values by name; unlisted names use "other"
	series map[result]*resultSeries // cache that avoids slower label lookups in the vectors
}

// result is the key that identifies a request's series.
type result struct {
	name    string // route or instance name; empty if there is none
	status  int
	code    string // empty for an instance
	isTimed bool
}

type resultSeries struct {
	labels   []string // the counter's label values
	total    prometheus.Counter
	duration prometheus.Observer // nil unless the result is timed
}

func (s *resultSeries) count(took time.Duration) {
	s.total.Inc()
	if s.duration != nil {
		s.duration.Observe(took.Seconds())
	}
}

// find returns the series for a result, creating them if necessary.
func (b *breakdown) find(r result) *resultSeries {
	if s := b.series[r]; s != nil {
		return s
	}

	label := b.labelOf(r.name)
	s := &resultSeries{labels: []string{label, strconv.Itoa(r.status)}}
	if r.code != "" {
		s.labels = append(s.labels, r.code)
	}

	s.total = b.total.WithLabelValues(s.labels...)
	if r.isTimed {
		s.duration = b.duration.WithLabelValues(label)
	}

	b.series[r] = s
	return s
}

func (b *breakdown) labelOf(name string) string {
	if name == "" {
		return None
	}
	if label, hasOwn := b.labels[name]; hasOwn {
		return label
	}
	return other
}

// setLabels replaces the set of routes or instances that have their own label. It deletes the series of those that are
// no longer in the set. All other series keep their counts.
func (b *breakdown) setLabels(labels map[string]string) {
	b.labels = labels

	for r, s := range b.series {
		switch label := s.labels[0]; {
		case label == other: // keep the shared series, but drop the cache entry: the name may have been labeled or removed
			delete(b.series, r)
		case label != b.labelOf(r.name):
			b.total.DeleteLabelValues(s.labels...)
			b.duration.DeleteLabelValues(label)
			delete(b.series, r)
		}
	}
}
