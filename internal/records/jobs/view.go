package jobs

import (
	"log/slog"
	"maps"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/lists"
)

const (
	// recoveredFor is how long the metric says that a job is no longer overdue. That ends its alert at once.
	recoveredFor = 10 * time.Minute

	// warningPause is the time between two warnings that a project has too many jobs.
	warningPause = time.Hour
)

// view is what this gateway knows about all jobs. It logs each change of whether one is overdue.
type view struct {
	log       *slog.Logger
	jobs      map[id]Row
	expected  map[id]bool       // jobs whose first row is yet to be written
	sizes     map[uuid.UUID]int // number of both in each project
	recovered map[id]time.Time  // when jobs stopped being overdue
	warned    map[uuid.UUID]time.Time
}

func newView(log *slog.Logger) view {
	return view{
		log: log, jobs: map[id]Row{}, expected: map[id]bool{}, sizes: map[uuid.UUID]int{},
		recovered: map[id]time.Time{}, warned: map[uuid.UUID]time.Time{},
	}
}

func (v *view) counts(job id) bool {
	_, hasRow := v.jobs[job]
	return hasRow || v.expected[job]
}

// expect reports whether a job has a row, or will most likely get one. Only the storage knows for sure.
func (v *view) expect(job id) bool {
	if v.counts(job) {
		return true
	}
	if v.sizes[job.project] >= PerProject || len(v.jobs) >= lists.MaxRows {
		return false
	}
	v.expected[job] = true
	v.sizes[job.project]++
	return true
}

// refuse says that a job isn't watched.
func (v *view) refuse(job id) {
	if time.Since(v.warned[job.project]) < warningPause {
		return
	}
	v.warned[job.project] = time.Now()
	v.log.Warn("a job isn't watched, because there are too many; remove retired ones with gateway jobs forget",
		"project_id", job.project, "lock", job.name, "limit_per_project", PerProject)
}

// set replaces a job's row with one that was current at now. The zero record removes it.
func (v *view) set(job id, r record, now time.Time) {
	wasOverdue := v.jobs[job].Overdue
	if v.counts(job) {
		v.sizes[job.project]--
	}
	delete(v.jobs, job)
	delete(v.expected, job)
	if r.isWatched() {
		v.jobs[job] = r.row(job, now)
		v.sizes[job.project]++
	}
	if v.sizes[job.project] == 0 {
		delete(v.sizes, job.project)
	}

	switch row := v.jobs[job]; {
	case row.Overdue && !wasOverdue:
		delete(v.recovered, job)
		v.log.Warn("a job is overdue; gateway jobs shows its last runs", "project_id", job.project, "lock", job.name, "since", row.OverdueAt)
	case wasOverdue && !row.Overdue:
		v.recovered[job] = now
		v.log.Info("a job is no longer overdue", "project_id", job.project, "lock", job.name)
	}
}

// keepOnly removes the other jobs of a project, or of all for uuid.Nil, and whatever else is outdated.
func (v *view) keepOnly(project uuid.UUID, found map[id]record, now time.Time) {
	for job := range v.jobs {
		wasRead := project == uuid.Nil || job.project == project
		if wasRead && !found[job].isWatched() {
			v.set(job, record{}, now)
		}
	}
	maps.DeleteFunc(v.recovered, func(_ id, at time.Time) bool { return now.Sub(at) > recoveredFor })
	maps.DeleteFunc(v.warned, func(_ uuid.UUID, at time.Time) bool { return now.Sub(at) > warningPause })
}

// due returns the jobs that have become overdue, unless their rows have changed.
func (v *view) due(now time.Time) (jobs []id) {
	for job, row := range v.jobs {
		if !row.Overdue && !now.Before(row.OverdueAt) {
			jobs = append(jobs, job)
		}
	}
	return jobs
}
