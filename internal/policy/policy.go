// Package policy parses the policy file for programs that need to validate or query one. Call [Read], then
// [Policy.Project] to get a project's limits. The gateway loads GATEWAY_POLICY_FILE automatically.
//
// The policy specifies how many requests each project may send, and which projects and keys are blocked. It also
// defines the routes for forwarded requests and the trusted token issuers.
//
// [Read] and [Parse] are strict: they reject the whole file if it contains an unknown field or an ambiguous value.
// [File] watches the file while the gateway runs and keeps the last valid [Policy], so a broken, empty or missing file
// never restores a revoked key.
package policy

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// Default and maximum values for limits.
const (
	DefaultLocksPerMinute = 600 // lock requests per minute
	DefaultMaxLeases      = 10_000

	MaxPerMinute = limitdef.MaxPerMinute // maximum value of any limit other than daily and monthly quotas
	MaxCost      = 1_000_000_000         // maximum cost of one request, in credits

	maxPerPeriod  = limitdef.MaxPerDay
	maxBillingDay = 31
)

// Policy defines what each project may do. It's safe for concurrent use and immutable, except for the projects added by
// [Policy.WithRegistry]. A nil Policy is the default policy: every project gets DefaultLocksPerMinute, forwarded
// requests are unlimited, and nothing is suspended or revoked.
type Policy struct {
	file     string // file name, for messages
	version  string // prefix of the file's SHA-256, in hex
	defaults Limits // limits for projects that have none of their own
	plans    map[string]Limits
	projects map[uuid.UUID]Project
	routes   []Route
	issuers  []auth.Issuer
	warnings messages
	fields   map[string]int // line on which each field name first appears
	registry Registry       // nil if projects come only from the file

	defaultWindows []Window            // windows in the default section, excluding unlimited ones
	planWindows    map[string][]Window // effective windows of each plan that sets any, including inherited ones but not unlimited ones
	scopes         []*scope            // routes and groups that have limits, in route order

	blockedIPs      *IPList
	responseHeaders []fixedHeader
	compresses      bool
	sendsRealIP     bool
	sendsPlan       bool
	resetsInSeconds bool
	nestsErrors     bool
	deniesUnlisted  bool
	unlisted        []unlistedProject
}

var defaultPolicy Policy

func (p *Policy) orDefault() *Policy { return cmp.Or(p, &defaultPolicy) }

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

	windows windowSet // rate limits for other periods; use [Project.AppendWindows] to include inherited ones
}

var builtIn = Limits{
	LocksPerMinute: DefaultLocksPerMinute, HolderReserve: noReserve, MaxLeases: DefaultMaxLeases,
	WhenUnavailable: Allow, WhenUsageUnavailable: Allow, UsedUpStatus: http.StatusTooManyRequests,
}

// noReserve is the HolderReserve for holder_reserve: 0. A zero field would inherit a value instead.
const noReserve = -1

// inherit fills in the fields that aren't set.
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

// WhenUnavailable is the value of when_store_unavailable or when_usage_unavailable.
type WhenUnavailable string

// Ways to handle forwarded requests that the store can't count. Lock requests are always refused in that case.
const (
	Allow  WhenUnavailable = "allow" // the default: each gateway enforces the limits by itself
	Refuse WhenUnavailable = "refuse"
)

// Project is the policy for a single project.
type Project struct {
	Limits
	Name      string // display name; may be empty
	Plan      string // plan name; may be empty
	Suspended bool   // true if partly or fully suspended, which blocks locks and WebSockets
	Denied    bool   // true if all its credentials are refused: it's fully suspended, removed, or denied by unlisted_projects
	Line      int    // line of the project's entry in the file, or 0 if there is none

	Suspension string // "fully" or "partly"; empty if not suspended

	Registered bool // true if it's in the registry, which then supplies its name, plan and limits
	Removed    bool // true if it was removed from the registry

	AllowedIPs        *IPList // addresses allowed to use its service-role credentials; nil means any
	HasOnlyAllowedIPs bool    // true if allowed_ips is the only field in the project's file entry

	planWindows  []Window      // windows inherited from the plan and the default section
	revokedKeys  []string      // sorted IDs of the keys revoked in the file
	registration *Registration // nil if it was never registered
}

// Listed reports whether the project is in the file's projects section or in the registry.
func (p Project) Listed() bool { return p.Line > 0 || p.Registered }

// Blocked reports whether the project is suspended or denied. A blocked project can't use locks, streams or routes that
// require a role.
func (p Project) Blocked() bool { return p.Suspended || p.Denied }

// Project returns the policy for a project, including the limits inherited from its plan and the defaults. It doesn't allocate.
func (p *Policy) Project(id uuid.UUID) Project {
	p = p.orDefault()
	project := p.entry(id)
	if p.deniesUnlisted && !project.Listed() {
		project.Denied = id != uuid.Nil // requests without a project have the nil ID and aren't denied
	}

	if project.Plan != "" {
		project.inherit(p.plans[project.Plan])
	}
	project.inherit(p.defaults)
	project.inherit(builtIn)
	project.planWindows = p.windowsOfPlan(project.Plan)
	project.HolderReserve = max(0, project.HolderReserve)
	return project
}

// SendsPlan reports whether the gateway sends each project's plan to the API (send_plan: true).
func (p *Policy) SendsPlan() bool { return p.orDefault().sendsPlan }

// NestsErrors reports whether the policy sets error_format: nested. If so, the "error" field is an object rather than a
// string in the gateway's error responses to API requests.
func (p *Policy) NestsErrors() bool { return p.orDefault().nestsErrors }

// ResetsInSeconds reports whether the policy sets rate_limit_reset: seconds. If so, X-RateLimit-Reset holds the seconds
// remaining rather than a Unix time in responses to API requests.
func (p *Policy) ResetsInSeconds() bool { return p.orDefault().resetsInSeconds }

// Projects returns the number of projects in the policy.
func (p *Policy) Projects() int {
	if p = p.orDefault(); p.registry == nil {
		return len(p.projects)
	}
	return len(p.IDs())
}

// IDs returns the sorted IDs of the projects in the policy.
func (p *Policy) IDs() []uuid.UUID {
	p = p.orDefault()
	return p.withRegistered(slices.SortedFunc(maps.Keys(p.projects), compareIDs))
}

// Revoked reports whether the key with the given ID (its jti claim) has been revoked.
func (p Project) Revoked(keyID string) bool {
	_, found := slices.BinarySearch(p.revokedKeys, keyID)
	return found || p.registration.revokes(keyID)
}
