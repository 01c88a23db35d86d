package console

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/ownership"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/lockcore"
)

// Run is a finished run of a job.
type Run struct {
	jobs.Run
	Failed          bool
	WasFreed        bool   // true if the history shows that an operator freed its lock
	EndIsLowerBound bool   // true if the run's last renewals may be missing from the history
	Link            string // path of the page with details

	owner string // fingerprint of the lock token; set only for a reported run
}

// id identifies the run among those of its job.
func (r Run) id() string { return strconv.FormatInt(r.StartedAt.UnixMilli(), 10) }

// abandonedRun serves the page of a run without a result: why it failed, then its lock's history. Other runs are shown
// on the page of the request that reported them.
func (c *Console) abandonedRun(w http.ResponseWriter, r *http.Request) {
	project, ok := c.projectOf(w, r)
	if !ok {
		return
	}

	ctx := r.Context()
	job := c.readJob(ctx, project, r.PathValue("name"))
	runs := c.readRuns(ctx, &job)
	i := slices.IndexFunc(runs, func(run Run) bool { return run.Reason == jobs.ReasonNoResult && run.id() == r.PathValue("run") })
	if i < 0 {
		c.notFound(w, r, "Run not found", "The job's page lists the runs that are known.")
		return
	}

	data := &lockData{Project: job.Project, Key: job.Name, History: c.history(), FailedRun: &runs[i]}
	data.readUntil(ctx, runs[i].EndedAt)
	c.render(w, r, http.StatusOK, "lock", data)
}

// showExpiry marks the run's lease as expired when the run ended, which the events up to that time can't show.
func (r Run) showExpiry(leases []*ownership.Period) {
	for _, lease := range leases {
		if lease.Ending == ownership.Unseen && lease.Start.Equal(r.StartedAt) {
			lease.Ending = ownership.Expired
			lease.End = r.EndedAt
			lease.EndIsLowerBound = r.EndIsLowerBound
		}
	}
}

// readRuns returns a job's latest runs, oldest first.
func (c *Console) readRuns(ctx context.Context, data *jobData) []Run {
	job := jobs.Row{Project: data.Project.ID, Name: data.Name}
	isWatched := len(data.Rows) > 0
	if isWatched {
		job = data.Rows[0].Row // has the real name; a search by masked name can't use the index
	}

	ev := c.readJobEvidence(ctx, data.History, job)
	runs := reportedRuns(ev.Events)
	if !isWatched && len(runs) == 0 { // this may be an ordinary lock, whose leases aren't runs
		return nil
	}

	leases := ev.Periods()
	if isWatched { // an abandoned run would be the job's last failure, so later leases are plain ones
		leases = slices.DeleteFunc(leases, func(lease *ownership.Period) bool {
			return job.LastFailure == nil || lease.Start.After(job.LastFailure.EndedAt)
		})
	}

	for _, run := range abandonedRuns(job, leases, runs) {
		run.Link = display.JobPath(job.Project, job.Name) + "/runs/" + run.id()
		runs = append(runs, run)
	}

	slices.SortStableFunc(runs, func(a, b Run) int { return a.EndedAt.Compare(b.EndedAt) })
	return runs
}

// readJobEvidence reads what is known about the leases of a job's lock.
func (c *Console) readJobEvidence(ctx context.Context, h *History, job jobs.Row) (ev ownership.Evidence) {
	// Read the store first so that the history includes the events that led to the current state.
	limited, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()
	if d, err := c.peekMasked(limited, job.Project, lockcore.Command{Op: lockcore.Read, Key: job.Name}); err == nil {
		ev.Current = &d.Lease
		ev.ReadAt = d.At
	}

	q := audit.Query{ProjectID: job.Project.String(), LockKey: job.Name, Classes: []audit.Class{audit.Ownership}, Limit: maxRunEvents}
	events, changes := h.jobEvents(ctx, q)

	q.Classes = []audit.Class{audit.Renewal}
	q.Since = time.Unix(0, changes.Next.UnixNano)
	q.Limit = maxLockEvents
	renewals := h.find(ctx, q)
	h.readCoverage(ctx)

	ev.Events = audit.Query{}.Select(slices.Concat(events, renewals.Entries)).Entries
	ev.ReleasesSince = h.completeSince(audit.Ownership, changes)
	ev.RenewalsSince = h.completeSince(audit.Renewal, renewals)
	return ev
}

// jobEvents returns the ownership changes that q selects, plus the releases that didn't end a lease. A run that lost
// its lock is reported in such a release. It also returns the page with only the changes.
func (h *History) jobEvents(ctx context.Context, q audit.Query) (all []*audit.Entry, changes audit.Page) {
	changes = h.find(ctx, q)

	q.Classes = []audit.Class{audit.Unchanged}
	q.Operation = lockcore.Release.String()
	q.Since = time.Unix(0, changes.Next.UnixNano) // only as far back as the changes were read
	q.MaxScan = maxErrorScan
	return audit.Query{}.Select(slices.Concat(changes.Entries, h.find(ctx, q).Entries)).Entries, changes
}

// reportedRuns returns the runs whose workers reported a result. events must be sorted oldest first.
func reportedRuns(events []*audit.Entry) (runs []Run) {
	workers := map[string]string{}  // holder names, keyed by lock token fingerprint
	isReported := map[string]bool{} // clients retry their reports

	for _, e := range events {
		switch {
		case e.Extends():
			workers[e.Owner] = e.Holder
			isReported[e.Owner] = false
		case e.JobResult != "" && (e.Ends() || !isReported[e.Owner]):
			run := runOf(e)
			if !e.Ends() { // the event doesn't describe this run's lease
				run.Worker = workers[e.Owner]
			}
			runs = append(runs, run)
			isReported[e.Owner] = true
		}
	}
	return runs
}

// runOf returns the run that a release reported.
func runOf(e *audit.Entry) Run {
	took := time.Duration(e.JobSeconds * float64(time.Second))
	return Run{
		Run:    jobs.Run{Worker: e.Holder, StartedAt: e.End().Add(-took), EndedAt: e.End(), Reason: e.Reason},
		Failed: e.JobResult == eventcode.JobFailed, Link: "/requests/" + e.RequestID, owner: e.Owner,
	}
}

// abandonedRuns returns the runs whose leases expired or were freed without a result, as happens when a worker is killed.
//
// The job's row knows about such a run even if the history can't prove it, but it keeps only the last failure.
func abandonedRuns(job jobs.Row, leases []*ownership.Period, reported []Run) (runs []Run) {
	for _, lease := range leases {
		wasAbandoned := slices.Contains([]ownership.Ending{ownership.Expired, ownership.TakenOver, ownership.Freed}, lease.Ending)
		if wasAbandoned && lease.Acquire != nil && !wasReportedLate(lease, reported) {
			run := jobs.Run{Worker: lease.Holder, StartedAt: lease.Start, EndedAt: lease.End, Reason: jobs.ReasonNoResult}
			runs = append(runs, Run{Run: run, Failed: true, WasFreed: lease.Ending == ownership.Freed, EndIsLowerBound: lease.EndIsLowerBound})
		}
	}

	if last := job.LastFailure; last != nil && last.Reason == jobs.ReasonNoResult {
		// Keep the history's version of a freed run. In the row, it ends just before the event that explains it.
		isLast := func(run Run) bool { return run.StartedAt.Equal(last.StartedAt) }
		if i := slices.IndexFunc(runs, isLast); i < 0 || !runs[i].WasFreed {
			runs = append(slices.DeleteFunc(runs, isLast), Run{Run: *last, Failed: true})
		}
	}
	return runs
}

// wasReportedLate reports whether the owner of an expired or freed lease still reported the run that it had started.
func wasReportedLate(lease *ownership.Period, reported []Run) bool {
	return slices.ContainsFunc(reported, func(run Run) bool {
		overlaps := run.EndedAt.After(lease.Acquire.End()) && run.StartedAt.Before(lease.End)
		return run.owner == lease.Acquire.Owner && overlaps
	})
}

// durationChart plots the duration of each run, oldest first. The latest run is always at the right edge.
func durationChart(runs []Run) Chart {
	columns := make([]Column, maxRuns-len(runs), maxRuns)
	for _, run := range runs {
		seconds := max(1, int64(run.Duration()/time.Second)) // rounded down, as in the table
		column := Column{Name: run.EndedAt.UTC().Format("2 Jan 15:04:05"), Link: run.Link, Values: []int64{seconds, 0}}
		if run.Failed {
			column.Values = []int64{0, seconds}
		}
		columns = append(columns, column)
	}

	return newChart("Duration of each run, in seconds", []Series{{"used", "seconds (succeeded)"}, {"failed", "seconds (failed)"}}, columns, 0, "")
}
