package limitdef

import (
	"slices"
	"strings"
	"time"
)

// Limit describes a limit, apart from its number.
type Limit struct {
	Name    string // its name in an audit event
	Header  string // its name in the header RateLimit; a policy.Window has its own
	Owner   Owner
	Unit    Unit
	Period  time.Duration // 0 if it has none
	Kind    Kind
	OnRoute bool // true if a plan or the default sets it for a route or a group
}

// Owner says whose requests share one count.
type Owner uint8

// The owners of limits.
const (
	Project Owner = iota + 1
	Caller        // one user or visitor of a project
	Address       // an IP address, whatever its project
)

// Unit is what a limit counts.
type Unit uint8

// The units of limits.
const (
	Requests Unit = iota + 1 // forwarded and guarded requests
	Credits
	LockRequests
	Leases
	Bytes
	Permits // requests in progress
)

// Kind says how a limit is enforced.
type Kind uint8

// The kinds of limits.
const (
	Other   Kind = iota // it has a rule of its own
	Counted             // the store counts it, and it has a field of its own in the policy's types
	Window              // it's a policy.Window: a fixed window of requests, a token bucket of credits, or a number of permits
	Quota               // it's compared with the project's usage
)

// The parts of a name like route_caller_requests_per_15m.
const (
	routePrefix  = "route_"
	callerPrefix = "caller_"
	requestsPer  = "requests_per_"
	creditsPer   = "credits_per_"
)

var all, byName = withWindows([]Limit{
	{Name: RequestsPerMinute, Header: "requests", Owner: Project, Unit: Requests, Period: time.Minute, Kind: Counted},
	{Name: CallerPerMinute, Header: "caller", Owner: Caller, Unit: Requests, Period: time.Minute, Kind: Counted},
	{Name: CallerPerDay, Header: "caller-day", Owner: Caller, Unit: Requests, Period: Day, Kind: Counted},
	{Name: RoutePerMinute, Header: "route", Owner: Project, Unit: Requests, Period: time.Minute, Kind: Counted, OnRoute: true},
	{Name: RequestsPerDay, Header: "day", Owner: Project, Unit: Requests, Period: Day, Kind: Quota},
	{Name: RequestsPerMonth, Header: "month", Owner: Project, Unit: Requests, Period: Month, Kind: Quota},
	{Name: CreditsPerDay, Header: "credits-day", Owner: Project, Unit: Credits, Period: Day, Kind: Quota},
	{Name: CreditsPerMonth, Header: "credits-month", Owner: Project, Unit: Credits, Period: Month, Kind: Quota},
	{Name: Burst, Header: "burst", Owner: Project, Unit: Requests},
	{Name: LocksPerMinute, Header: "locks", Owner: Project, Unit: LockRequests, Period: time.Minute, Kind: Counted},
	{Name: MaxLeases, Owner: Project, Unit: Leases},
	{Name: IPPerMinute, Header: "ip", Owner: Address, Unit: Requests, Period: time.Minute},
	{Name: MaxBody, Unit: Bytes},
})

// withWindows adds a window for each owner, unit and period whose name isn't taken, and indexes the result.
func withWindows(limits []Limit) ([]Limit, map[string]Limit) {
	index := map[string]Limit{}
	for _, limit := range limits {
		index[limit.Name] = limit
	}

	add := func(unit Unit, period time.Duration) {
		for _, owner := range []Owner{Project, Caller} {
			field := Field(owner, unit, period)
			for _, name := range []string{field, routePrefix + field} {
				if _, isTaken := index[name]; !isTaken {
					index[name] = Limit{Name: name, Owner: owner, Unit: unit, Period: period, Kind: Window, OnRoute: name != field}
					limits = append(limits, index[name])
				}
			}
		}
	}

	add(Permits, 0)
	for _, period := range periods {
		add(Requests, period)
		add(Credits, period)
	}
	return limits, index
}

// Of returns the limit with this name, or the zero Limit.
func Of(name string) Limit { return byName[name] }

// OnRoute returns the limit that a field stands for under the routes of a plan, or the zero Limit.
func OnRoute(field string) Limit { return byName[routePrefix+field] }

// Names returns the names of the limits that have a property.
func Names(has func(Limit) bool) (names []string) {
	for _, limit := range all {
		if has(limit) {
			names = append(names, limit.Name)
		}
	}
	return slices.Clip(names)
}

// Field returns the field that limits the Requests, Credits or Permits of a project or a caller. Permits have no period.
func Field(owner Owner, unit Unit, period time.Duration) string {
	prefix := ""
	if owner == Caller {
		prefix = callerPrefix
	}

	switch unit { //nolint:exhaustive // the other units have no such fields
	case Permits:
		return prefix + Concurrent
	case Credits:
		return prefix + creditsPer + PeriodName(period)
	}
	return prefix + requestsPer + PeriodName(period)
}

// Field returns the limit's name in the policy.
func (l Limit) Field() string { return strings.TrimPrefix(l.Name, routePrefix) }

// The highest numbers of limits.
const (
	MaxPerMinute = 1_000_000_000     // also for any other period below a day, or without one
	MaxPerDay    = 1_000_000_000_000 // also for a month
)

// Highest returns the highest number that a policy can give the limit.
func (l Limit) Highest() int64 {
	if l.Period >= Day {
		return MaxPerDay
	}
	return MaxPerMinute
}

// IsLiftedBy reports whether a number only cancels an inherited limit.
func (l Limit) IsLiftedBy(number int64) bool { return number == l.Highest() }

// IsForAPI reports whether the limit counts a project's requests to the API, or their credits.
func (l Limit) IsForAPI() bool {
	return l.Owner != Address && (l.Unit == Requests || l.Unit == Credits || l.Unit == Permits)
}

// IsBucket reports whether the limit is a token bucket of credits. A project's credits per day and month are quotas instead.
func (l Limit) IsBucket() bool { return l.Kind == Window && l.Unit == Credits }

// IsLevel reports whether the limit is a token bucket or a number of permits. Its count rises and falls, unlike that of a
// fixed window. Each gateway keeps such a count in its memory, and only Redis shares it.
func (l Limit) IsLevel() bool { return l.Unit == Permits || l.IsBucket() }

// IsRate reports whether the limit is one on requests to the API that the store counts.
func (l Limit) IsRate() bool { return l.IsForAPI() && (l.Kind == Counted || l.Kind == Window) }

// IsProjectWindow reports whether the limit is a window that counts requests on all routes, so that a project can set it.
func (l Limit) IsProjectWindow() bool { return l.Kind == Window && !l.OnRoute }

// InUsage returns the name under which usage counts the limit's refusals.
func (l Limit) InUsage() string {
	switch hasNoColumn := l.Kind == Window || l.OnRoute || l.Name == Burst; {
	case !hasNoColumn:
		return l.Name
	case l.Owner == Caller:
		return CallerPerMinute
	}
	return RequestsPerMinute
}
