package usageapi

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// ErrInvalidMonth means that a bill was requested for something other than a past month or the current one.
var ErrInvalidMonth = errors.New("the month is invalid")

// Source is what reports and bills are read from.
type Source struct {
	Usage  Reader
	Policy func() *policy.Policy // returns the current policy, including the registered projects
	Past   PolicyAt              // nil without a registry
}

// Reader reads usage. It's implemented by [usage.Meter].
type Reader interface {
	Read(context.Context, usage.Query) (usage.Result, error)
}

// PolicyAt returns a policy in which registered projects have the settings they had just before end. It also returns
// the projects that were registered with a plan at any time in [since, end).
type PolicyAt func(ctx context.Context, since, end time.Time) (_ *policy.Policy, subscribers []uuid.UUID, _ error)

// Bill is what all projects owe for a calendar month.
type Bill struct {
	Month string      `json:"month"`
	Lines []Row       `json:"lines"`
	Gaps  []usage.Gap `json:"gaps"`            // periods for which usage may be lost for good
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
	return Bill{Month: q.Month, Lines: lines, Gaps: append([]usage.Gap{}, found.Gaps...)}, nil
}

// report is the usage that answers a query, and the policy that labels its rows.
type report struct {
	usage.Result
	policy *policy.Policy
}

func (s Source) read(ctx context.Context, q Query) (report, error) {
	result, err := s.Usage.Read(ctx, q.Query)
	if err != nil {
		return report{}, err
	}
	if q.Month != "" {
		return s.billOf(ctx, q, result)
	}

	hasEnded := !q.Until.IsZero() && q.Until.Before(time.Now())
	if s.Past == nil || !hasEnded {
		return report{result, s.Policy()}, nil
	}

	// Other reports take only names from the registry, and are needed during its outages too.
	atEnd, _, err := s.Past(ctx, q.Since, q.Until)
	if err != nil {
		result.Caveats = append(slices.Clip(result.Caveats),
			"The names of registered projects may be blank or differ from those at the end of the period, because "+err.Error()+".")
		return report{result, s.Policy()}, nil
	}
	return report{result, atEnd}, nil
}

// billOf turns a month's usage into its bill. It fails if a later attempt could give a better bill, because an invoice
// is hard to take back.
func (s Source) billOf(ctx context.Context, q Query, result usage.Result) (_ report, err error) {
	if i := slices.IndexFunc(result.Gaps, usage.Gap.IsTemporary); i >= 0 {
		return report{}, errors.New("the bill isn't complete yet: " + strings.TrimSuffix(result.Gaps[i].String(), "."))
	}

	atEnd := s.Policy()
	var subscribers []uuid.UUID
	if s.Past != nil {
		if atEnd, subscribers, err = s.Past(ctx, q.Since, q.Until); err != nil {
			return report{}, err
		}
	}

	if q.listsIdle() {
		result.Rows = withIdle(result.Rows, q, append(subscribers, subscribersInFile(atEnd)...))
	}
	return report{result, atEnd}, nil
}
