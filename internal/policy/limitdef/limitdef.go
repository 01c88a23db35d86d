// Package limitdef names and describes the limits that can refuse a request. The names appear in the "limit" field of
// audit events and under limits_hit in usage records. They are persisted, so they must never change.
//
// A [Limit] specifies who a limit applies to, what it counts and over what period. Other packages use [Names] to derive
// their lists of limits. [Amount] reads a limit's value from a policy.Explanation, and [Costs.MaxUsage] converts it to
// another period or unit.
package limitdef

// Limits named after their policy fields.
const (
	RequestsPerMinute = "requests_per_minute"
	RequestsPerDay    = "requests_per_day"
	RequestsPerMonth  = "requests_per_month"
	CreditsPerDay     = "credits_per_day"
	CreditsPerMonth   = "credits_per_month" //nolint:gosec // not a credential
	CallerPerMinute   = "caller_requests_per_minute"
	CallerPerDay      = "caller_requests_per_day"
	Concurrent        = "concurrent_requests"
	Burst             = "burst" // recorded in usage as RequestsPerMinute
	LocksPerMinute    = "locks_per_minute"
	MaxLeases         = "max_leases"
)

// Limits set directly on a route. They don't belong to a project, so their refusals aren't recorded in usage.
const (
	IPPerMinute = "ip_requests_per_minute"
	MaxBody     = "max_body"
)

// IsSetOnRoute reports whether the named limit is set directly on a route.
func IsSetOnRoute(name string) bool { return name == IPPerMinute || name == MaxBody }

// RoutePerMinute is a requests_per_minute limit for one route or group, set by a plan or the policy's default section.
// Its refusals are recorded in usage as RequestsPerMinute.
const RoutePerMinute = "route_requests_per_minute"

// Reservations is the limit name reported when in-flight requests have reserved the rest of a daily or monthly quota.
// The condition is temporary, so the quota isn't considered used up and the refusal isn't recorded in usage.
const Reservations = "reservations"

// UsageQuotas lists the limits that are checked against a project's recorded usage.
var UsageQuotas = Names(func(l Limit) bool { return l.Kind == Quota })
