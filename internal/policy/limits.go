package policy

import (
	"cmp"
	"net/http"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// Limits holds a project's rate limits and quotas. A zero field means the default.
type Limits struct {
	LocksPerMinute    int64           // lock requests per minute, up to MaxPerMinute
	HolderReserve     int64           // extra successful renewals and releases per minute; negative means none
	MaxLeases         int64           // maximum number of leases held concurrently
	RequestsPerMinute int64           // forwarded requests per minute, up to MaxPerMinute; 0 means no limit
	WhenUnavailable   WhenUnavailable // whether requests subject to a rate limit are forwarded while the store is unavailable

	// CallerRequestsPerMinute limits forwarded requests per user, or per IP address for anon keys. It doesn't apply to
	// service-role keys. Zero means no limit.
	CallerRequestsPerMinute int64

	// RequestsPerDay and RequestsPerMonth limit forwarded requests per UTC day and month. Zero means no limit.
	RequestsPerDay, RequestsPerMonth int64

	// CallerRequestsPerDay is like CallerRequestsPerMinute, but per UTC day. Zero means no limit.
	CallerRequestsPerDay int64

	// WhenUsageUnavailable controls what happens to forwarded requests while usage can't be read or written. It applies
	// only if the project has a daily or monthly quota of requests or credits.
	WhenUsageUnavailable WhenUnavailable

	// UsedUpStatus is the HTTP status, 429 or 402, for requests over the project's daily or monthly quota. Requests
	// over CallerRequestsPerDay always get 429.
	UsedUpStatus int

	// CreditsPerDay and CreditsPerMonth limit the credits spent per UTC day and month on routes that have a cost. Zero
	// means no limit.
	CreditsPerDay, CreditsPerMonth int64

	// BillingDay is the day of the month, from 1 to 31, on which RequestsPerMonth and CreditsPerMonth reset. In months
	// that are too short, they reset on the last day. Zero means the 1st.
	BillingDay int

	// Burst is the number of forwarded requests that a project may send to one gateway in a burst. Further requests are
	// limited to the steady rate of RequestsPerMinute, which must be set for Burst to have any effect. Zero lets the
	// project send a full minute's worth in one burst.
	Burst int64

	throttles throttleSet // rate limits for other periods; use [Project.AppendThrottles] to include inherited ones
}

var builtIn = Limits{
	LocksPerMinute: DefaultLocksPerMinute, HolderReserve: noReserve, MaxLeases: DefaultMaxLeases,
	WhenUnavailable: Allow, WhenUsageUnavailable: Allow, UsedUpStatus: http.StatusTooManyRequests,
}

// noReserve is the HolderReserve for holder_reserve: 0. A zero field would inherit a value instead.
const noReserve = -1

// inherit fills in the fields that aren't set. It runs for every request and must not allocate, so it doesn't use
// limitTable.
func (l *Limits) inherit(from Limits) {
	l.LocksPerMinute = cmp.Or(l.LocksPerMinute, from.LocksPerMinute)
	l.HolderReserve = cmp.Or(l.HolderReserve, from.HolderReserve)
	l.MaxLeases = cmp.Or(l.MaxLeases, from.MaxLeases)
	l.RequestsPerMinute = cmp.Or(l.RequestsPerMinute, from.RequestsPerMinute)
	l.CallerRequestsPerMinute = cmp.Or(l.CallerRequestsPerMinute, from.CallerRequestsPerMinute)
	l.RequestsPerDay = cmp.Or(l.RequestsPerDay, from.RequestsPerDay)
	l.RequestsPerMonth = cmp.Or(l.RequestsPerMonth, from.RequestsPerMonth)
	l.WhenUnavailable = cmp.Or(l.WhenUnavailable, from.WhenUnavailable)
	l.CallerRequestsPerDay = cmp.Or(l.CallerRequestsPerDay, from.CallerRequestsPerDay)
	l.WhenUsageUnavailable = cmp.Or(l.WhenUsageUnavailable, from.WhenUsageUnavailable)
	l.UsedUpStatus = cmp.Or(l.UsedUpStatus, from.UsedUpStatus)
	l.CreditsPerDay = cmp.Or(l.CreditsPerDay, from.CreditsPerDay)
	l.CreditsPerMonth = cmp.Or(l.CreditsPerMonth, from.CreditsPerMonth)
	l.BillingDay = cmp.Or(l.BillingDay, from.BillingDay)
	l.Burst = cmp.Or(l.Burst, from.Burst)
}

// limitTable describes how to parse and explain each field of Limits, except for throttles. Explanations are in this order.
var limitTable = []limitField{
	numberField(limitdef.LocksPerMinute, (*parser).limit, func(l *Limits) *int64 { return &l.LocksPerMinute }),
	numberField("holder_reserve", (*parser).reserve, func(l *Limits) *int64 { return &l.HolderReserve }),
	numberField(limitdef.MaxLeases, (*parser).limit, func(l *Limits) *int64 { return &l.MaxLeases }),
	numberField(limitdef.RequestsPerMinute, (*parser).limit, func(l *Limits) *int64 { return &l.RequestsPerMinute }),
	numberField(limitdef.CallerPerMinute, (*parser).limit, func(l *Limits) *int64 { return &l.CallerRequestsPerMinute }),
	wordField("when_store_unavailable", (*parser).whenUnavailable, func(l *Limits) *WhenUnavailable { return &l.WhenUnavailable }),
	numberField(limitdef.RequestsPerDay, (*parser).quota, func(l *Limits) *int64 { return &l.RequestsPerDay }),
	numberField(limitdef.RequestsPerMonth, (*parser).quota, func(l *Limits) *int64 { return &l.RequestsPerMonth }),
	numberField(limitdef.CallerPerDay, (*parser).quota, func(l *Limits) *int64 { return &l.CallerRequestsPerDay }),
	wordField("when_usage_unavailable", (*parser).whenUnavailable, func(l *Limits) *WhenUnavailable { return &l.WhenUsageUnavailable }),
	numberField("used_up_status", (*parser).usedUpStatus, func(l *Limits) *int { return &l.UsedUpStatus }),
	numberField(limitdef.CreditsPerDay, (*parser).credits, func(l *Limits) *int64 { return &l.CreditsPerDay }),
	numberField(limitdef.CreditsPerMonth, (*parser).credits, func(l *Limits) *int64 { return &l.CreditsPerMonth }),
	numberField("billing_day", (*parser).billingDay, func(l *Limits) *int { return &l.BillingDay }),
	numberField(limitdef.Burst, (*parser).limit, func(l *Limits) *int64 { return &l.Burst }),
}

// limitField is a row of limitTable.
type limitField struct {
	name   string // field name in the policy file
	parse  func(p *parser, n *yaml.Node, into *Limits)
	format func(*Limits) string
}

// numberField returns the row for a numeric field. An unset one is explained as unlimited.
func numberField[T int | int64](name string, parse func(*parser, *yaml.Node) T, field func(*Limits) *T) limitField {
	return limitField{
		name:  name,
		parse: func(p *parser, n *yaml.Node, into *Limits) { *field(into) = parse(p, n) },
		format: func(l *Limits) string {
			if number := int64(*field(l)); number != 0 {
				return strconv.FormatInt(max(0, number), 10)
			}
			return limitdef.UnlimitedWord
		},
	}
}

// wordField returns the row for a field whose value is one of a few words.
func wordField[T ~string](name string, parse func(*parser, *yaml.Node) T, field func(*Limits) *T) limitField {
	return limitField{
		name:   name,
		parse:  func(p *parser, n *yaml.Node, into *Limits) { *field(into) = parse(p, n) },
		format: func(l *Limits) string { return string(*field(l)) },
	}
}

// limits returns parsers for the fields shared by projects, plans and the default section, except for throttles.
func (p *parser) limits(into *Limits) fields {
	known := make(fields, len(limitTable))
	for _, field := range limitTable {
		known[field.name] = func(n *yaml.Node) { field.parse(p, n, into) }
	}
	return known
}

func (l Limits) explain(source string) []Explanation {
	all := make([]Explanation, 0, len(limitTable))
	for _, field := range limitTable {
		all = append(all, Explanation{field.name, field.format(&l), source})
	}
	for _, w := range l.throttles.appendTo(nil) {
		all = append(all, w.explain(source))
	}
	return all
}

// WhenUnavailable is the value of when_store_unavailable or when_usage_unavailable.
type WhenUnavailable string

// Ways to handle forwarded requests that the store can't count. Lock requests are always refused in that case.
const (
	Allow  WhenUnavailable = "allow" // the default: each gateway enforces the limits by itself
	Refuse WhenUnavailable = "refuse"
)

func (p *parser) whenUnavailable(n *yaml.Node) WhenUnavailable { return oneOf(p, n, Allow, Refuse) }
