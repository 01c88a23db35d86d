package policy

import (
	"cmp"
	"slices"

	"go.yaml.in/yaml/v4"
)

// This file warns about limits that don't do what they seem to, once inherited limits are taken into account.

const (
	minutesPerDay   = 24 * 60
	minutesPerMonth = 31 * minutesPerDay // the longest month has 31 days
)

// level is a project, a plan or the default that sets limits.
type level struct {
	path []string
	line int
	plan string
	own  Limits // the limits that it sets itself; a zero field is inherited
}

func (p *parser) noteLimits(n *yaml.Node, own Limits, plan string) {
	if own != (Limits{}) {
		p.levels = append(p.levels, level{slices.Clone(p.path), n.Line, plan, own})
	}
}

// checkLimits runs last, because a limit may be inherited from further down in the file. A level gets a warning only
// if it sets one of the fields concerned, so that a plan's mistake isn't repeated for each of its projects.
func (p *parser) checkLimits() {
	for _, at := range p.levels {
		all := at.own
		all.inherit(p.policy.plans[at.plan])
		all.inherit(p.policy.defaults)

		p.path = at.path
		project, caller := at.quotas(all)
		p.checkReachable(at, project)
		p.checkReachable(at, caller)
		p.checkReachable(at, at.credits(all))
		p.checkCallerMinute(at, project[0], caller[0])
		p.checkCallerDay(at, project[1:], caller[0], caller[1])
		p.checkRefusal(at, all)
	}
	p.path = nil
}

// quota is one limit on forwarded requests, as it applies at a level.
type quota struct {
	field   string
	minutes int64 // length of its period
	limit   int64 // number of requests or credits; 0 means no limit
	isOwn   bool  // true if the level sets it, false if it's inherited
}

// quotas returns the limits of a project and those of one caller, each from the shortest period to the longest.
func (at level) quotas(all Limits) (project, caller []quota) {
	project = []quota{
		{"requests_per_minute", 1, all.RequestsPerMinute, at.own.RequestsPerMinute > 0},
		{"requests_per_day", minutesPerDay, all.RequestsPerDay, at.own.RequestsPerDay > 0},
		{"requests_per_month", minutesPerMonth, all.RequestsPerMonth, at.own.RequestsPerMonth > 0},
	}
	caller = []quota{
		{"caller_requests_per_minute", 1, all.CallerRequestsPerMinute, at.own.CallerRequestsPerMinute > 0},
		{"caller_requests_per_day", minutesPerDay, all.CallerRequestsPerDay, at.own.CallerRequestsPerDay > 0},
	}
	return project, caller
}

// credits returns the limits on a project's credits.
func (at level) credits(all Limits) []quota {
	return []quota{
		{"credits_per_day", minutesPerDay, all.CreditsPerDay, at.own.CreditsPerDay > 0},
		{"credits_per_month", minutesPerMonth, all.CreditsPerMonth, at.own.CreditsPerMonth > 0},
	}
}

// restricts reports whether the quota is meant as a limit. A value of MaxPerMinute or more is how a file lifts an
// inherited limit.
func (q quota) restricts() bool { return 0 < q.limit && q.limit < MaxPerMinute }

// most returns how many requests the quota admits at most in so many minutes.
func (q quota) most(minutes int64) int64 { return q.limit * max(1, minutes/q.minutes) }

// checkReachable warns if an inherited limit is always hit before one that the level sets for another period.
func (p *parser) checkReachable(at level, quotas []quota) {
	for _, own := range quotas {
		if !own.isOwn || !own.restricts() {
			continue
		}

		for _, inherited := range quotas {
			if !inherited.isOwn && inherited.restricts() && inherited.most(own.minutes) < own.limit {
				p.warnf(at.line, "%s (%d) can't be reached, because the inherited %s (%d) allows only %d; set %[3]s here too",
					own.field, own.limit, inherited.field, inherited.limit, inherited.most(own.minutes))
			}
		}
	}
}

// checkCallerMinute warns if a caller's limit per minute isn't below the project's.
func (p *parser) checkCallerMinute(at level, project, caller quota) {
	setsEither := project.isOwn || caller.isOwn
	if setsEither && project.restricts() && caller.restricts() && project.limit <= caller.limit {
		p.warnf(at.line, "%s (%d) has no effect; make it lower than %s (%d)", caller.field, caller.limit, project.field, project.limit)
	}
}

// checkCallerDay warns if callers are limited, but one of them can still use up the project's day or month in a day.
func (p *parser) checkCallerDay(at level, longer []quota, callerMinute, callerDay quota) {
	caller := callerDay
	if callerDay.limit == 0 {
		caller = callerMinute
	}
	if !caller.restricts() {
		return
	}

	for _, project := range longer {
		setsEither := project.isOwn || caller.isOwn
		if setsEither && project.restricts() && project.limit <= caller.most(minutesPerDay) {
			p.warnf(at.line, "one user or visitor can use up %s (%d) within a day, despite %s (%d); set caller_requests_per_day below %[2]d",
				project.field, project.limit, caller.field, caller.limit)
			return
		}
	}
}

// dependsOnUsage reports whether there is a limit on a project's day or month.
func (l *Limits) dependsOnUsage() bool {
	return cmp.Or(l.RequestsPerDay, l.RequestsPerMonth, l.CreditsPerDay, l.CreditsPerMonth) > 0
}

// checkRefusal warns if when_store_unavailable: refuse seems meant to protect a limit per day or month, which it
// doesn't.
func (p *parser) checkRefusal(at level, all Limits) {
	setsEither := at.own.WhenUnavailable == Refuse || at.own.dependsOnUsage()
	if setsEither && all.dependsOnUsage() && all.WhenUnavailable == Refuse && all.WhenUsageUnavailable == "" {
		p.warnf(at.line, "when_store_unavailable: refuse doesn't cover a project's limits per day and month, so they can be exceeded "+
			"while usage is unavailable; add when_usage_unavailable: refuse, or allow if that is meant")
	}
}
