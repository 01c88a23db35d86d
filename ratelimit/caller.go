package ratelimit

import "time"

// MaxCallers is how many callers of one project are counted in a window. It bounds the store's
// memory. Further callers have only the project's limit until the window ends: refusing them
// would let one visitor with many addresses lock out everyone else.
const MaxCallers = 100_000

// Windows are the windows that one request is counted in.
type Windows struct {
	Project Window
	Caller  Window // only used if the charge has a CallerLimit
	Day     Day    // only used if the charge has a CallerDayLimit
}

// TakeCaller is [Take] for a request that may also have limits per caller. If any limit refuses the
// request, no window counts it. So a caller's flood costs the project only that caller's limit.
func TakeCaller(w Windows, c Charge, holder bool, now time.Time) (Windows, Result) {
	if c.CallerDayLimit != Unlimited {
		return takeDay(w, c, holder, now)
	}
	return takeMinute(w, c, holder, now)
}

// takeMinute applies the project's and the caller's limit per window.
func takeMinute(w Windows, c Charge, holder bool, now time.Time) (Windows, Result) {
	var result Result
	if c.CallerLimit == Unlimited {
		w.Project, result = Take(w.Project, c, holder, now)
		return w, result
	}

	caller := w.Caller.at(now)
	if caller.Count >= c.CallerLimit {
		return w, refuseCaller(w, c, now)
	}

	// Count the request for the project. If that admits it, count it for the caller too, unless the caller is new and
	// the project already has MaxCallers.
	w.Project, result = Take(w.Project, c, holder, now)
	canBeCounted := caller.Count > 0 || w.Project.Callers < MaxCallers
	if result.Admitted && canBeCounted {
		if caller.Count == 0 {
			w.Project.Callers++
		}
		caller.Count++
		w.Caller = caller
	}

	result.CallerLimit = c.CallerLimit
	result.CallerUsed = caller.Count
	return w, result
}

// refuseCaller returns the minute's counts for a request that a limit per caller refuses.
func refuseCaller(w Windows, c Charge, now time.Time) Result {
	project := w.Project.at(now)
	result := NewResult(false, c.Limit, project.Count+project.Reserve, now)
	if c.CallerLimit != Unlimited {
		result.CallerLimit = c.CallerLimit
		result.CallerUsed = w.Caller.at(now).Count
	}
	return result
}

// OverCallerLimit reports whether one of the caller's limits refused the request, rather than the project's.
func (r Result) OverCallerLimit() bool {
	minuteIsUsed := r.CallerLimit != Unlimited && r.CallerUsed >= r.CallerLimit
	return (!r.Admitted && minuteIsUsed) || r.OverCallerDayLimit()
}
