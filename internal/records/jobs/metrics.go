package jobs

import "github.com/prometheus/client_golang/prometheus"

// The label is lock, because job is Prometheus's own. Jobs that are fine have no series, since there can be many.
var (
	overdueDesc = prometheus.NewDesc("gateway_job_overdue",
		"1 for a scheduled job that is overdue, and then 0 for ten minutes. All gateways report all jobs.", []string{"project", "lock"}, nil)
	watchedDesc = prometheus.NewDesc("gateway_jobs_watched", "Scheduled jobs that are watched, in all projects.", nil, nil)
)

// Describe implements prometheus.Collector.
func (w *Watcher) Describe(to chan<- *prometheus.Desc) {
	to <- overdueDesc
	to <- watchedDesc
}

// Collect implements prometheus.Collector.
func (w *Watcher) Collect(to chan<- prometheus.Metric) {
	values, watched := w.samples()
	for job, value := range values {
		to <- prometheus.MustNewConstMetric(overdueDesc, prometheus.GaugeValue, value, job.project.String(), job.name)
	}
	to <- prometheus.MustNewConstMetric(watchedDesc, prometheus.GaugeValue, float64(watched))
}

func (w *Watcher) samples() (overdue map[id]float64, watched int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	overdue = map[id]float64{}
	for job := range w.view.recovered {
		overdue[job] = 0
	}
	for job, row := range w.view.jobs {
		if row.Overdue {
			overdue[job] = 1
		}
	}
	return overdue, len(w.view.jobs)
}
