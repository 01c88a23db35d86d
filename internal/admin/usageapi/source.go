package usageapi

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
)

// ErrInvalidMonth means that a bill was requested for something other than a past month or the current one.
var ErrInvalidMonth = errors.New("the month is invalid")

// Source is what reports and bills are read from.
type Source struct {
	Usage  Reader
	Policy func() *policy.Policy // returns the current policy, including the registered projects
	File   func() *policy.Policy // returns the current policy without the registry; nil without a policy file
	Past   PastProjects          // nil without a registry
}

// Reader reads usage. It's implemented by [usage.Meter].
type Reader interface {
	Read(context.Context, usage.Query) (usage.Result, error)
	AwaitWrites(ctx context.Context, until time.Time)
}

// PastProjects returns the registered projects as they were in [since, end). See [registry.Registry.ProjectsDuring].
type PastProjects func(ctx context.Context, since, end time.Time) (map[uuid.UUID]registry.PastProject, error)

// Bill is what all projects owe for a calendar month.
type Bill struct {
	Month string      `json:"month"`
	Lines []Row       `json:"lines"`
	Gaps  []usage.Gap `json:"gaps"`            // periods for which usage may be missing; for good, if the month has ended
	Notes []string    `json:"notes,omitempty"` // remarks for people, which don't mean that usage is missing
}

// Bill returns the bill for a month that has ended, given as "last" or like "2026-11". For "this", it returns the
// current month so far. A retry can cure any error other than [ErrInvalidMonth] and [usage.ErrTooManyRows].
func (s Source) Bill(ctx context.Context, month string) (Bill, error) {
	now := time.Now()
	q, err := ParseWithoutProject(url.Values{"month": {month}}, now)
	if err != nil {
		return Bill{}, fmt.Errorf("%w: %w", ErrInvalidMonth, err)
	}
	if q.Until.After(now) && !q.isSoFar {
		return Bill{}, fmt.Errorf("the month %s hasn't ended in UTC", q.Month)
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	found, err := s.read(ctx, q)
	if err != nil {
		return Bill{}, err
	}

	lines := slices.AppendSeq(make([]Row, 0, len(found.Rows)), found.rows(q))
	return Bill{Month: q.Month, Lines: lines, Gaps: append([]usage.Gap{}, found.Gaps...), Notes: found.notes}, nil
}

// report is the usage that answers a query, and the terms that label its rows.
type report struct {
	usage.Result
	termsOf func(project uuid.UUID) usage.Terms
	notes   []string
}

func (s Source) read(ctx context.Context, q Query) (report, error) {
	s.Usage.AwaitWrites(ctx, q.Until)
	result, err := s.Usage.Read(ctx, q.Query)
	switch {
	case err != nil:
		return report{}, err
	case q.Month != "":
		return s.billOf(ctx, q, result)
	}
	return s.withNames(ctx, q, result), nil
}

// withNames labels a report that isn't a bill. Such reports are needed during an outage too, so it never fails.
func (s Source) withNames(ctx context.Context, q Query, result usage.Result) report {
	var registered map[uuid.UUID]registry.PastProject
	if hasEnded := !q.Until.IsZero() && q.Until.Before(time.Now()); hasEnded && s.Past != nil {
		var err error
		if registered, err = s.Past(ctx, q.Since, q.Until); err != nil {
			result.Caveats = append(slices.Clip(result.Caveats),
				"The names of registered projects may be blank or differ from those at the end of the period, because "+err.Error()+".")
		}
	}

	current := s.Policy()
	return report{Result: result, termsOf: func(id uuid.UUID) usage.Terms {
		if past, ok := registered[id]; ok {
			return usage.Terms{Name: past.Name}
		}
		return usage.Terms{Name: current.Project(id).Name}
	}}
}

// billOf turns a month's usage into its bill. It fails if a later attempt could give a better bill, because an invoice
// is hard to take back. The current month's bill is never final, so usage that has yet to arrive is only a gap in it.
func (s Source) billOf(ctx context.Context, q Query, result usage.Result) (bill report, err error) {
	if hasEnded := !q.Until.After(time.Now()); hasEnded {
		if err := result.CheckFinal("a bill"); err != nil {
			return report{}, err
		}
	}

	terms := monthTerms{start: q.Since, end: q.Until, file: result.Terms, isRecorded: len(result.Terms) > 0}
	if s.Past != nil {
		if terms.registered, err = s.Past(ctx, q.Since, q.Until); err != nil {
			return report{}, err
		}
	}
	if !terms.isRecorded && s.File != nil {
		terms.file = TermsOf(s.File()).Since(q.Since)
		bill.notes = []string{"There is no record of the policy file for " + q.Month + ", so this bill uses the current file. " +
			"Its customers, plans and limits may have been different in that month."}
	}

	if q.By == usage.ByProject {
		result.Rows = terms.withIdle(result.Rows, q.Project)
	}
	bill.Result = result
	bill.termsOf = terms.of
	return bill, nil
}
