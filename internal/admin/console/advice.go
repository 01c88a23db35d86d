package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/setup/input"
)

// dominantPercent is the part of a project's requests from which one caller counts as the cause of a hit limit.
const dominantPercent = 50

// Hit is a limit that refused requests.
type Hit struct {
	Field   string // in the policy
	Refused int64  // 0 if usage doesn't have them yet
}

// Advice says how to raise a limit that was hit.
type Advice struct {
	Hit
	Value, Source string // as in policy.Explanation
	Suggested     int64  // 0 if the limit has been removed since
	Edit          PolicyEdit
	Dominant      *Dominant // nil if no caller dominates, or if the project has a limit per caller
}

// Dominant is the user or visitor that sent most of a project's forwarded requests.
type Dominant struct {
	ID      string
	Percent int64
}

// hitsIn returns the limits that were hit in a period, the one with the most refusals first.
func hitsIn(byHour []usage.Row, period Period) (hits []Hit) {
	for limit := range usage.Limits {
		hit := Hit{Field: limit.String()}
		for _, row := range byHour {
			if period.contains(row.Time) {
				hit.Refused += row.Hits[limit]
			}
		}
		if hit.Refused > 0 {
			hits = append(hits, hit)
		}
	}
	slices.SortStableFunc(hits, func(a, b Hit) int { return cmp.Compare(b.Refused, a.Refused) })
	return hits
}

// advise returns the advice for each limit that the project has hit in the page's period.
func (c *Console) advise(data *projectData) (all []Advice) {
	hits := data.Usage.hits
	addIfNew := func(field string) {
		if !data.Usage.Chosen && !slices.ContainsFunc(hits, func(h Hit) bool { return h.Field == field }) {
			hits = append(hits, Hit{Field: field})
		}
	}
	if data.Exhausted() {
		addIfNew("locks_per_minute")
	}
	if data.Forwarded != nil && data.Forwarded.Exhausted() {
		addIfNew("requests_per_minute")
	}
	if len(hits) == 0 {
		return nil
	}
	text, err := input.ReadText(data.PolicyFile)
	canEdit := err == nil || data.PolicyFile == ""
	for _, hit := range hits {
		limit := explain(c.Policy(), data.ID, hit.Field)
		current, _ := strconv.ParseInt(limit.Value, 10, 64) // 0 if it's unlimited
		advice := Advice{Hit: hit, Value: limit.Value, Source: limit.Source, Suggested: 2 * current}
		if canEdit && current > 0 {
			advice.Edit = setLimit(string(text), data.ID, hit.Field, advice.Suggested)
		}
		if strings.HasPrefix(hit.Field, "requests_") && data.Policy.CallerRequestsPerMinute == 0 {
			advice.Dominant = dominant(data.Usage.Callers)
		}
		all = append(all, advice)
	}
	return all
}

// dominant may return nil. It leaves out keys, which have no limit per caller, and lock requests, which have a quota of
// their own.
func dominant(callers []CallerRow) *Dominant {
	var all int64
	for _, row := range callers {
		all += row.Requests
	}
	for _, row := range callers {
		isPerson := row.Caller.Kind == usage.User || row.Caller.Kind == usage.Address
		if percent := 100 * row.Requests / max(all, 1); isPerson && percent >= dominantPercent {
			return &Dominant{row.Caller.ID, percent}
		}
	}
	return nil
}

// explain returns a limit of a project, by its field.
func explain(p *policy.Policy, project uuid.UUID, field string) policy.Explanation {
	for _, limit := range p.Explain(project) {
		if limit.Field == field {
			return limit
		}
	}
	return policy.Explanation{}
}
