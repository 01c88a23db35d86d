package gateway

import (
	"context"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/records/jobs"
)

// jobsCloseTime is the time for the last write of the jobs' rows.
const jobsCloseTime = 2 * time.Second

// watchJobs needs the lists, so it comes after the history.
func (g *Gateway) watchJobs() {
	g.jobs = jobs.Watch(g.lists, g.log)
	g.metrics.MustRegister(g.jobs)
	g.onClose(func() error {
		ctx, cancel := context.WithTimeout(context.Background(), jobsCloseTime)
		defer cancel()
		g.jobs.Close(ctx)
		return nil
	})
}

// serveJobs serves GET /jobs.
func (g *Gateway) serveJobs(w http.ResponseWriter, r *http.Request) {
	query, err := adminapi.ParseQuery(r.URL.RawQuery, "project")
	project := uuid.Nil
	if err == nil && query.Has("project") {
		project, err = adminapi.Project(g.policy.Current(), query.Get("project"))
	}
	if err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}
	rows, err := g.jobs.List(r.Context(), project)
	if err != nil {
		g.log.Warn("the list of jobs can't be read", "error", err)
		adminapi.Refuse(w, http.StatusServiceUnavailable, "unavailable", "The list of jobs can't be read; the gateway's log has the cause.")
		return
	}
	adminapi.SetHeaders(w)
	if !g.sharedRows {
		w.Header().Set(jobs.HeaderIncomplete, "This gateway keeps jobs only in its memory, so the list lacks what other gateways "+
			"have seen, and what happened before its start. See GATEWAY_AUDIT_HISTORY.")
	}
	writeJSON(w, http.StatusOK, rows)
}
