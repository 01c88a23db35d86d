package telemetry

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// breakdown is a counter and a histogram with one label for the names of routes, or of instances. It isn't safe for
// concurrent use.
type breakdown struct {
	total    *prometheus.CounterVec   // its labels are the name, the status, and for routes the code
	duration *prometheus.HistogramVec // its only label is the name

	labels map[string]string        // label of each name that has its own
	series map[result]*resultSeries // a cache, because looking up labels in the vectors is slower
}

// result is what selects the series of a request.
type result struct {
	name    string // name of the route or instance; empty without one
	status  int
	code    string // empty for an instance
	isTimed bool
}

type resultSeries struct {
	labels   []string // label values of total
	total    prometheus.Counter
	duration prometheus.Observer // nil unless the result is timed
}

func (s *resultSeries) count(took time.Duration) {
	s.total.Inc()
	if s.duration != nil {
		s.duration.Observe(took.Seconds())
	}
}

// find returns the series for a result, and begins them if they are new.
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

// setLabels replaces the names that have their own label. It ends the series of those that no longer do, and the
// others keep their counts.
func (b *breakdown) setLabels(labels map[string]string) {
	b.labels = labels

	for r, s := range b.series {
		switch label := s.labels[0]; {
		case label == other: // the series stays, but the name may have its own label now, or never come again
			delete(b.series, r)
		case label != b.labelOf(r.name):
			b.total.DeleteLabelValues(s.labels...)
			b.duration.DeleteLabelValues(label)
			delete(b.series, r)
		}
	}
}
