package ratelimit

import (
	"slices"
	"time"
)

// MaxCallers is how many callers of one project are counted in a window. It bounds the store's
// memory. Further callers have only the project's limit until the window ends: refusing them
// would let one visitor with many addresses lock out everyone else.
const MaxCallers = 100_000

// Windows are the windows that one request is counted in.
type Windows struct {
	Project Window
	Caller  Window // only used if the charge has a CallerLimit
	Day     Day    // only used if the charge has a CallerDayLimit

	// These have a number for each of the charge's Limits. If a store leaves them empty, those limits don't apply.
	Counts Counts // the count in the current window, to be saved if the request is admitted and it isn't 0
	Space  Counts // how many more counts of callers the store takes for the project and period; only read for PerCaller
}

// TakeCaller is [Take] for a request that may have further limits: its caller's, and the charge's Limits. If any limit
// refuses the request, no window counts it. So a caller's flood costs the project only that caller's limit.
func TakeCaller(w Windows, c Charge, holder bool, now time.Time) (Windows, Result) {
	var result Result
	if !c.LimitsCaller() && c.Limits.Len() == 0 {
		w.Project, result = Take(w.Project, c, holder, now)
		return w, result
	}

	counts := w.open(make([]count, 0, usualLimits), &c, now)
	if slices.ContainsFunc(counts, count.isFull) {
		project := w.Project.at(now)
		result = NewResult(false, c.Limit, project.Count+project.Reserve, now)
	} else {
		w.Project, result = Take(w.Project, c, holder, now)
	}

	if result.Admitted {
		addToAll(counts)
		w.keep(counts, now)
	}
	result.report(counts)
	return w, result
}

// OverCallerLimit reports whether one of the caller's limits refused the request, rather than the project's.
func (r Result) OverCallerLimit() bool {
	minuteIsUsed := r.CallerLimit != Unlimited && r.CallerUsed >= r.CallerLimit
	return (!r.Admitted && minuteIsUsed) || r.OverCallerDayLimit()
}
