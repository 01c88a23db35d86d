package report

import (
	"cmp"
	"fmt"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// Source is what the reader of the events knows about them.
type Source struct {
	IsFiles bool      // true for log files, whose events themselves have to show whether successes were recorded
	End     time.Time // the time up to which it has looked for events; zero for files
	Covered Period    // the times of the first and the last event in files; zero for a history

	// MissesSpan is true if files end before the filter's span, or begin after it. Then no setting is to blame.
	MissesSpan bool

	// ReadBackTo is zero unless the reader has run out of time. It then lacks the events before this time, and has to say so.
	ReadBackTo time.Time

	// Omits is the gateway's sentence about the forwarded requests that it doesn't record. It's empty if it records all.
	Omits string
	// OmitsAll is true if that includes errors.
	OmitsAll bool
	// LacksEndEvents is true if a gateway of 0.12.0 or before was asked, which can't select them.
	LacksEndEvents bool
	// Losses has a sentence for each other reason why events may be missing.
	Losses []string
}

// NeedsDetails reports whether a query has a filter that a flood's summary can't answer.
func NeedsDetails(q audit.Query) bool {
	return cmp.Or(q.UserID, q.KeyID, q.Plan, q.Client, q.PathPrefix, q.Route, q.Endpoint, q.Upstream) != "" || max(q.SlowerThan, q.LongerThan) > 0
}

// WithoutDetails returns a query with only the filters that a summary can answer. A history has to be asked that one, or
// it would leave the summaries out.
func WithoutDetails(q audit.Query) audit.Query {
	return audit.Query{Classes: []audit.Class{audit.Forwarded}, ProjectID: q.ProjectID, Status: q.Status, Since: q.Since, Until: q.Until}
}

// reading applies the filters to events, and notes what the events lack.
type reading struct {
	filter, forSummaries audit.Query
	needsPlan            bool
	successes            successes

	withoutPlan int64 // number of events of 0.9.0 that may have the plan that is needed
}

func newReading(filter audit.Query, byPlan bool) reading {
	return reading{
		filter: filter, forSummaries: WithoutDetails(filter), needsPlan: byPlan || filter.Plan != "",
		successes: successes{span: audit.Query{Since: filter.Since, Until: filter.Until}},
	}
}

// verdict says whether the filters select an event.
type verdict int

const (
	excluded verdict = iota
	selected
	undecided // a summary that lacks what a filter needs
)

func (r *reading) check(e *audit.Entry) verdict {
	if e.Begins == audit.Forward {
		r.successes.noteFirstLine(e)
	}
	isRequest := e.Operation == audit.Forward
	isStream := isEndEvent(&e.Event) && endsStream(&e.Event)
	if !isRequest && !isStream {
		return excluded
	}
	if isSummary(&e.Event) {
		return r.checkSummary(e)
	}

	if isRequest { // a stream that the gateway has ended is recorded with the setting errors too
		r.successes.note(e)
	}
	if r.needsPlan && predatesPlans(&e.Event) && e.ProjectID != "" {
		anyPlan := r.filter
		anyPlan.Plan = ""
		if anyPlan.Matches(e) {
			r.withoutPlan++
		}
	}

	if r.filter.Matches(e) {
		return selected
	}
	return excluded
}

func (r *reading) checkSummary(e *audit.Entry) verdict {
	needsCredential := cmp.Or(r.filter.UserID, r.filter.KeyID, r.filter.Plan) != ""
	switch {
	case !r.forSummaries.Matches(e), needsCredential && isSampled(&e.Event):
		return excluded
	case NeedsDetails(r.filter):
		return undecided
	}
	return selected
}

// omits returns a sentence if successes weren't recorded, and otherwise "".
func (r *reading) omits(source Source) string {
	if source.IsFiles && !source.MissesSpan && !r.successes.hasAny {
		return "The files have no forwarded request that succeeded; to record those, set GATEWAY_AUDIT_FORWARDED=all."
	}
	return source.Omits
}

func (r *reading) withoutPlanText() string {
	return fmt.Sprintf("The plan is unknown for %s that a gateway of 0.9.0 or before has recorded.", humanize.Quantity(r.withoutPlan, "request"))
}

// UseTheLog is the advice for events that the history lacks.
const UseTheLog = "The log files have them: pass those to gateway traffic."
