package policy

import (
	"cmp"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// This file warns about limits that don't work as intended once inheritance is taken into account.

// limitSection is a part of the policy that sets limits: a project, a plan or the default section.
type limitSection struct {
	path []string
	line int
	plan string
	own  Limits // limits set in this section; zero fields are inherited
}

func (p *parser) recordLimits(n *yaml.Node, own Limits, plan string) {
	if own != (Limits{}) {
		p.limitSections = append(p.limitSections, limitSection{slices.Clone(p.path), n.Line, plan, own})
	}
}

// checkLimits warns about ineffective limits. It runs after the whole file is parsed, because a plan or the default
// section may appear after the projects that inherit from it. It warns only where one of the fields involved is set.
// Otherwise, a mistake in a plan would be reported again for each project on that plan.
func (p *parser) checkLimits() {
	costs := summarizeCosts(p.policy.routes)
	for _, section := range p.limitSections {
		all := section.own
		all.inherit(p.policy.plans[section.plan])
		all.inherit(p.policy.defaults)

		p.path = section.path
		project, caller := section.limits(all, p.policy.throttlesOfPlan(section.plan))
		p.checkReachable(section, project, costs)
		p.checkReachable(section, caller, costs)
		p.checkCallerRates(section, project, caller)
		p.checkCallerDay(section, project, caller, costs)
		p.checkRefusal(section, all)
		p.checkBurst(section, all)
	}
	p.path = nil
}

// sectionLimit is a limit on forwarded requests that applies to a project, a plan or the default section.
type sectionLimit struct {
	field string
	limit int64 // number of requests or credits; 0 means no limit
	isOwn bool  // true if the section sets it, false if it's inherited
}

// limits returns the section's effective per-project and per-caller limits.
func (section limitSection) limits(all Limits, inherited []Throttle) (project, caller []sectionLimit) {
	add := func(field string, limit int64, isOwn bool) {
		switch {
		case limit == 0:
		case limitdef.Of(field).Owner == limitdef.Caller:
			caller = append(caller, sectionLimit{field, limit, isOwn})
		default:
			project = append(project, sectionLimit{field, limit, isOwn})
		}
	}

	add(limitdef.RequestsPerMinute, all.RequestsPerMinute, section.own.RequestsPerMinute > 0)
	add(limitdef.RequestsPerDay, all.RequestsPerDay, section.own.RequestsPerDay > 0)
	add(limitdef.RequestsPerMonth, all.RequestsPerMonth, section.own.RequestsPerMonth > 0)
	add(limitdef.CreditsPerDay, all.CreditsPerDay, section.own.CreditsPerDay > 0)
	add(limitdef.CreditsPerMonth, all.CreditsPerMonth, section.own.CreditsPerMonth > 0)
	add(limitdef.CallerPerMinute, all.CallerRequestsPerMinute, section.own.CallerRequestsPerMinute > 0)
	add(limitdef.CallerPerDay, all.CallerRequestsPerDay, section.own.CallerRequestsPerDay > 0)

	own := section.own.throttles.appendTo(nil)
	for _, w := range appendMerged(nil, own, inherited) {
		add(w.Field(), w.Limit, slices.Contains(own, w))
	}
	return project, caller
}

// costSummary summarizes the costs of billable requests.
type costSummary struct {
	limitdef.Costs
	someAreFree bool // true if some billable requests can cost no credits
	isEstimate  bool // true if a request can cost any amount, because some route has a cost_field
}

func summarizeCosts(routes []Route) (all costSummary) {
	all.someAreFree = !slices.ContainsFunc(routes, func(r Route) bool { return r.Prefix == "/" }) // paths without a route are free
	for _, route := range routes {
		if isUsage := !route.Unbilled && route.hasProjects(); isUsage {
			all.Add(route.Cost)
			all.someAreFree = all.someAreFree || route.Cost == 0 || route.CostHeader != "" || route.CostField != ""
			all.isEstimate = all.isEstimate || route.CostField != ""
		}
	}
	return all
}

// restricts reports whether l is a real limit, as opposed to unset or effectively unlimited.
func (l sectionLimit) restricts() bool {
	return l.limit > 0 && !limitdef.Of(l.field).IsLiftedBy(l.limit)
}

// checkReachable warns if a limit set in this section can never be reached. That happens when requests always hit an
// inherited limit first, one with a different period or unit.
func (p *parser) checkReachable(section limitSection, limits []sectionLimit, costs costSummary) {
	for _, own := range limits {
		if !own.isOwn || !own.restricts() {
			continue
		}

		for _, inherited := range limits {
			most, atCost := costs.maxUsage(own, inherited)
			if !inherited.isOwn && inherited.restricts() && most < own.limit {
				p.warnf(section.line, "%s (%d) can't be reached%s, because the inherited %s (%d) allows only %d; set %[4]s here too",
					own.field, own.limit, atCost, inherited.field, inherited.limit, most)
			}
		}
	}
}

// maxUsage converts the given limit to the target's unit and period, and returns the maximum usage that it allows. If
// the conversion is between requests and credits, atCost describes the assumed cost per request.
func (c costSummary) maxUsage(target, given sectionLimit) (most int64, atCost string) {
	most = c.MaxUsage(target.field, given.field, given.limit)
	switch {
	case limitdef.InCredits(target.field) == limitdef.InCredits(given.field):
		return most, ""
	case limitdef.InCredits(target.field) && c.isEstimate:
		return limitdef.Unlimited, ""
	case limitdef.InCredits(target.field):
		return most, fmt.Sprintf(" even at the highest route cost (%d)", c.Highest)
	case c.someAreFree:
		return limitdef.Unlimited, ""
	}
	return most, fmt.Sprintf(" even at the lowest route cost (%d)", c.Lowest)
}

// checkCallerRates warns if a per-caller rate limit isn't lower than the project's limit for the same unit and period.
func (p *parser) checkCallerRates(section limitSection, ofProject, ofCaller []sectionLimit) {
	for _, project := range ofProject {
		rate := limitdef.Of(project.field)
		for _, caller := range ofCaller {
			callerRate := limitdef.Of(caller.field)
			isPair := rate.IsRate() && rate.Unit == callerRate.Unit && rate.Period == callerRate.Period
			setsEither := project.isOwn || caller.isOwn
			if isPair && setsEither && caller.restricts() && project.limit <= caller.limit {
				p.warnf(section.line, "%s (%d) has no effect; make it lower than %s (%d)", caller.field, caller.limit, project.field, project.limit)
			}
		}
	}
}

// tightestPerDay returns the per-caller limit that allows the fewest requests per day, and how many it allows. It
// returns the zero sectionLimit if there are no per-caller limits. It does the same if caller_requests_per_day is explicitly
// unlimited, because the author evidently wants no daily limit.
func (c costSummary) tightestPerDay(ofCaller []sectionLimit) (tightest sectionLimit, perDay int64) {
	perDay = limitdef.Unlimited
	for _, l := range ofCaller {
		if l.field == limitdef.CallerPerDay && !l.restricts() {
			return sectionLimit{}, limitdef.Unlimited
		}

		most := c.MaxUsage(limitdef.CallerPerDay, l.field, l.limit)
		if l.restricts() && most <= perDay && !limitdef.Of(l.field).IsLevel() {
			tightest = l
			perDay = most
		}
	}
	return tightest, perDay
}

// checkCallerDay warns if, despite per-caller limits, a single caller can exhaust the project's daily or monthly quota
// in one day.
func (p *parser) checkCallerDay(section limitSection, ofProject, ofCaller []sectionLimit, costs costSummary) {
	caller, perDay := costs.tightestPerDay(ofCaller)
	if !caller.restricts() {
		return
	}

	for _, project := range ofProject {
		if limitdef.Of(project.field).Kind != limitdef.Quota || bucketProtects(project, ofCaller) {
			continue
		}

		requests := project.limit // requests needed to exhaust the quota
		if limitdef.InCredits(project.field) {
			requests = costs.MaxUsage(limitdef.CallerPerDay, project.field, project.limit)
		}

		setsEither := project.isOwn || caller.isOwn
		if setsEither && project.restricts() && 1 < requests && requests <= perDay { // no daily limit can be below 1
			p.warnf(section.line, "a single caller can use up %s (%d) within a day, despite %s (%d); set caller_requests_per_day below %d",
				project.field, project.limit, caller.field, caller.limit, requests)
			return
		}
	}
}

// bucketProtects reports whether a per-caller token bucket protects the project's credit quota. It does if the credits
// added to the bucket in one day total less than the quota.
func bucketProtects(project sectionLimit, ofCaller []sectionLimit) bool {
	return limitdef.InCredits(project.field) && slices.ContainsFunc(ofCaller, func(l sectionLimit) bool {
		bucket := limitdef.Of(l.field)
		return bucket.IsBucket() && l.limit*int64(limitdef.Day/bucket.Period) < project.limit
	})
}

// checkBurst warns if the burst field is set without a requests_per_minute to refill it. It also warns if an inherited
// burst is too small for the rate set in this section.
func (p *parser) checkBurst(section limitSection, all Limits) {
	perSecond := (all.RequestsPerMinute + 59) / 60
	setsOnlyRate := section.own.Burst == 0 && section.own.RequestsPerMinute > 0

	switch {
	case section.own.Burst > 0 && all.RequestsPerMinute == 0 && !p.hasRateBelow(section):
		p.warnf(section.line, "burst has no effect without requests_per_minute, which refills it; set that too, or use requests_per_second instead")
	case setsOnlyRate && 0 < all.Burst && all.Burst < perSecond:
		p.warnf(section.line, "the inherited burst (%d) is less than one second's worth of requests_per_minute (%d), "+
			"so clients that stay within that rate may be refused; set burst here too, to %d or more", all.Burst, all.RequestsPerMinute, perSecond)
	}
}

// hasRateBelow reports whether requests_per_minute is set by any plan or project that inherits from the given section.
func (p *parser) hasRateBelow(section limitSection) bool {
	if section.path[0] == "projects" {
		return false
	}
	return slices.ContainsFunc(p.limitSections, func(other limitSection) bool {
		inherits := section.path[0] == "default" || other.plan == section.path[1]
		return inherits && other.own.RequestsPerMinute > 0
	})
}

// dependsOnUsage reports whether the project has a daily or monthly quota.
func (l *Limits) dependsOnUsage() bool {
	return cmp.Or(l.RequestsPerDay, l.RequestsPerMonth, l.CreditsPerDay, l.CreditsPerMonth) > 0
}

// checkRefusal warns if "when_store_unavailable: refuse" appears intended to protect a daily or monthly quota. The
// setting doesn't apply to those quotas.
func (p *parser) checkRefusal(section limitSection, all Limits) {
	setsEither := section.own.WhenUnavailable == Refuse || section.own.dependsOnUsage()
	if setsEither && all.dependsOnUsage() && all.WhenUnavailable == Refuse && all.WhenUsageUnavailable == "" {
		p.warnf(section.line, "when_store_unavailable: refuse doesn't cover a project's daily and monthly limits, "+
			"so they can be exceeded while usage is unavailable; add when_usage_unavailable: refuse, or set it to allow if that is intended")
	}
}
