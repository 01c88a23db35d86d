package report

import (
	"fmt"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// onlyErrorsFor is a warning threshold. A report warns if its time range begins or ends with nothing but errors for at
// least this long.
const onlyErrorsFor = 10 * time.Minute

// successes tracks when forwarded requests succeeded. In log files, this is the only clue to the gateways' audit setting.
type successes struct {
	span audit.Query

	hasAny         bool   // true if any request succeeded, even outside the span
	all, succeeded Period // times of the responses within the span

	// GATEWAY_AUDIT_STRICT logs customers' successful requests even with GATEWAY_AUDIT_FORWARDED=errors. In strict
	// mode, therefore, only a successful anonymous request proves that GATEWAY_AUDIT_FORWARDED was "all".
	isStrict, hasAnonymous bool
}

// Period holds the earliest and latest of a set of times. It's zero if the set is empty.
type Period struct{ First, Last time.Time }

func (p *Period) isEmpty() bool { return p.First.IsZero() }

// Add widens the period to include a time.
func (p *Period) Add(at time.Time) {
	if p.isEmpty() || at.Before(p.First) {
		p.First = at
	}
	if at.After(p.Last) {
		p.Last = at
	}
}

func (s *successes) note(e *audit.Entry) {
	isFenced := e.LockKey != "" // requests with a fencing token are recorded even with the "errors" setting
	isSuccess := e.OK() && !isFenced
	s.hasAny = s.hasAny || isSuccess
	if !s.span.Matches(e) {
		return
	}

	end := e.End()
	s.all.Add(end)
	if isSuccess {
		s.succeeded.Add(end)
		s.hasAnonymous = s.hasAnonymous || e.ProjectID == "" || e.CredentialKind == string(auth.Anon)
	}
}

func (s *successes) noteFirstLine(e *audit.Entry) { s.isStrict = s.isStrict || s.span.Matches(e) }

const onlyCustomers = "The files contain only customers' successful requests, as GATEWAY_AUDIT_STRICT writes them. Unless GATEWAY_AUDIT_FORWARDED " +
	"was set to all, the figures exclude successful requests without a credential or with an anon key."

// caveats warns about parts of the time range that have no successful requests. Either every request failed then, or
// successes weren't being recorded.
func (s *successes) caveats(source Source) (all []string) {
	switch {
	case !source.IsFiles, !s.hasAny, s.all.isEmpty():
		return nil
	case s.succeeded.isEmpty():
		return []string{"All successful requests in the files are outside this time range. " +
			"The figures are accurate only if GATEWAY_AUDIT_FORWARDED was set to all during the range."}
	case s.isStrict && !s.hasAnonymous:
		all = append(all, onlyCustomers)
	}

	const format = "The time range %s with %s of only errors. Either that was an outage, or GATEWAY_AUDIT_FORWARDED wasn't set to all " +
		"and the figures exclude that period's successful requests. To leave the period out, use %s %s"
	addIfLong := func(side string, length time.Duration, flag string, at time.Time) {
		if length >= onlyErrorsFor {
			all = append(all, fmt.Sprintf(format, side, humanize.Quantity(int64(length/time.Minute), "minute"), flag, at.UTC().Format(time.RFC3339)))
		}
	}

	// Add a second to --until, because it's exclusive and the format drops fractional seconds.
	addIfLong("begins", s.succeeded.First.Sub(s.all.First), "--since", s.succeeded.First)
	addIfLong("ends", s.all.Last.Sub(s.succeeded.Last), "--until", s.succeeded.Last.Add(time.Second))
	return all
}
