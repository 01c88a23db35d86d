// Package usageapi is GET /usage of the admin listener, for both the server and the command.
package usageapi

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/setup/input"
)

// The body is an array of rows, so everything else is in headers.
const (
	HeaderSince      = "X-Usage-Since"      // start of the time that the rows cover
	HeaderUntil      = "X-Usage-Until"      // its end
	HeaderIncomplete = "X-Usage-Incomplete" // once for each thing that is missing
)

const readTimeout = 45 * time.Second // the admin listener has a minute for a response

// Row is an element of the response.
type Row struct {
	ProjectID   uuid.UUID `json:"project_id"`
	ProjectName string    `json:"project_name,omitempty"`
	Time        time.Time `json:"time,omitzero"`
	Caller      string    `json:"caller,omitempty"`
	CallerKind  string    `json:"caller_kind,omitempty"`
	Estimate    bool      `json:"estimate,omitempty"`
	usage.Counts
	LimitsHit map[string]int64 `json:"limits_hit,omitempty"` // refusals by each field of the policy
}

// Handler serves GET /usage.
type Handler struct {
	Meter  *usage.Meter
	Policy func() *policy.Policy // for the names of projects
}

func (h Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	current := h.Policy()
	q, err := parseQuery(r.URL.RawQuery, current)
	if err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
	defer cancel()
	answer, err := h.Meter.Read(ctx, q)
	switch {
	case errors.Is(err, usage.ErrTooManyRows):
		adminapi.RefuseQuery(w, err)
		return
	case err != nil:
		adminapi.Refuse(w, http.StatusServiceUnavailable, "usage_unavailable", "Try again: "+err.Error()+".")
		return
	}
	adminapi.SetHeaders(w)
	w.Header().Set(HeaderSince, answer.Since.UTC().Format(time.RFC3339))
	w.Header().Set(HeaderUntil, answer.Until.UTC().Format(time.RFC3339))
	w.Header()[HeaderIncomplete] = answer.Lacks
	_ = WriteJSON(w, len(answer.Rows), func(i int) Row { return newRow(answer.Rows[i], current) }) // the client may have left
}

// WriteJSON writes an array of n rows, one on each line.
func WriteJSON(to io.Writer, n int, row func(int) Row) error {
	out := bufio.NewWriter(to)
	separator := "\n"
	fmt.Fprint(out, "[")
	for i := range n {
		text, _ := json.Marshal(row(i)) // can't fail: all members are plain
		fmt.Fprintf(out, "%s%s", separator, text)
		separator = ",\n"
	}
	fmt.Fprint(out, "\n]\n")
	return out.Flush()
}

func newRow(r usage.Row, p *policy.Policy) Row {
	row := Row{
		ProjectID: r.Project, ProjectName: p.Project(r.Project).Name, Time: r.Time,
		Caller: r.Caller.ID, CallerKind: r.Caller.Kind, Estimate: r.Estimate, Counts: r.Counts,
	}
	if r.Caller.Kind == usage.Others {
		row.Caller = usage.Others
	}
	for limit := range usage.Limits {
		if r.Hits[limit] == 0 {
			continue
		}
		if row.LimitsHit == nil {
			row.LimitsHit = map[string]int64{}
		}
		row.LimitsHit[limit.String()] = r.Hits[limit]
	}
	return row
}

func parseQuery(raw string, p *policy.Policy) (q usage.Query, err error) {
	values, err := adminapi.ParseQuery(raw, "project", "since", "until", "by")
	if err != nil {
		return q, err
	}
	if q, err = ParseTimesAndGrouping(values); err != nil || !values.Has("project") {
		return q, err
	}
	if q.Project, err = adminapi.Project(p, values.Get("project")); err == nil && q.Project == uuid.Nil {
		err = errors.New("no project has the id of all zeros; leave project out to get all")
	}
	return q, err
}

// ParseTimesAndGrouping reads the parameters that need no policy.
func ParseTimesAndGrouping(values url.Values) (q usage.Query, err error) {
	q.By = usage.ByProject
	if values.Has("by") {
		q.By = usage.Grouping(values.Get("by"))
	}
	if !slices.Contains([]usage.Grouping{usage.ByProject, usage.ByDay, usage.ByHour, usage.ByCaller}, q.By) {
		return q, fmt.Errorf("by must be project, day, hour or caller, not %.40q", q.By)
	}
	now := time.Now()
	if q.Since, err = parseTime(values, "since", now); err != nil {
		return q, err
	}
	if q.Until, err = parseTime(values, "until", now); err != nil {
		return q, err
	}
	switch {
	case q.Since.After(now):
		return q, errors.New("since is in the future; times without a zone are in UTC")
	case values.Has("until") && !q.Since.Before(q.Until):
		return q, errors.New("since must be before until, which isn't included; for one day, give the next as until")
	}
	return q, nil
}

// parseTime returns the zero time for a missing parameter.
func parseTime(values url.Values, name string, now time.Time) (time.Time, error) {
	if !values.Has(name) {
		return time.Time{}, nil
	}
	t, err := input.ParseTime(values.Get(name), now)
	if err != nil {
		return t, fmt.Errorf("%s must be %w", name, err)
	}
	if epoch := time.Unix(0, 0); t.Before(epoch) { // the year 1 would look like a missing parameter
		return epoch, nil
	}
	return t, nil
}
