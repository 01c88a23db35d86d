package middleware

import (
	"github.com/project-locks/gateway/internal/edge/limitname"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/ratelimit"
)

// limit describes one kind of limit, with all the names that it has for clients and operators.
type limit struct {
	name   string      // name in the audit event
	header string      // name in the RateLimit header
	hit    usage.Limit // the limit that usage counts its refusals under

	// The words for the text of a refusal.
	unit   string // what it counts, in the singular
	period string // like "this minute"

	isPerCaller bool // true if it limits one user or address, and not the project
	inCredits   bool // true if a request takes its cost from it, and not 1

	// These fields are only for a policy.Window, which has no text in period.
	listed    ratelimit.Limit // the limit in a charge's list
	place     string          // its route or group; empty for the whole project
	isOfGroup bool
}

func (l *limit) isWindow() bool { return l.listed.Period > 0 }

// The limits that the store counts, besides those of windowsOf.
var (
	projectMinute = [...]*limit{
		ratelimit.Locks: {
			name: limitname.LocksPerMinute, header: "locks", hit: usage.LocksPerMinute,
			unit: "lock request", period: "this minute",
		},
		ratelimit.Requests: {
			name: limitname.RequestsPerMinute, header: "requests", hit: usage.PerMinute,
			unit: "request", period: "this minute",
		},
	}
	routeMinute = &limit{
		name: limitname.RoutePerMinute, header: "route", hit: usage.PerMinute,
		unit: "request", period: "this minute",
	}
	callerMinute = &limit{
		name: limitname.CallerPerMinute, header: "caller", hit: usage.CallerPerMinute,
		unit: "request", period: "this minute", isPerCaller: true,
	}
	callerDay = &limit{
		name: limitname.CallerPerDay, header: "caller-day", hit: usage.CallerPerDay,
		unit: "request", period: "this day (UTC)", isPerCaller: true,
	}
)

// The limits that are compared with usage.
var (
	projectDay = &limit{
		name: limitname.RequestsPerDay, header: "day", hit: usage.PerDay,
		unit: "request", period: "this day (UTC)",
	}
	projectMonth = &limit{
		name: limitname.RequestsPerMonth, header: "month", hit: usage.PerMonth,
		unit: "request", period: "this month (UTC)",
	}
	creditsDay = &limit{
		name: limitname.CreditsPerDay, header: "credits-day", hit: usage.CreditsPerDay,
		unit: "credit", period: "this day (UTC)", inCredits: true,
	}
	creditsMonth = &limit{
		name: limitname.CreditsPerMonth, header: "credits-month", hit: usage.CreditsPerMonth,
		unit: "credit", period: "this month (UTC)", inCredits: true,
	}
)

// burst is the limit of a project's bucket at one gateway.
var burst = &limit{name: limitname.Burst, header: "burst", hit: usage.PerMinute, unit: "request"}

// addressMinute is the limit of an IP address at one gateway. It isn't a project's, so neither usage nor the metrics of
// quotas count its refusals.
var addressMinute = &limit{name: limitname.IPPerMinute, header: "ip", unit: "request", period: "this minute"}

// reservations refuses a request that would fit into its day and month, but for what requests in progress have reserved.
// No quota is used up then, so neither usage nor the metrics of quotas count the refusal.
var reservations = &limit{name: limitname.Reservations, header: "reservations"}
