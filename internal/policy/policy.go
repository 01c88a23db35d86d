// Package policy parses the policy file that GATEWAY_POLICY_FILE names. [Read] returns a [Policy], and
// [Policy.Project] returns a project's limits.
//
// The policy specifies how many requests each project may send, and which projects and keys are blocked. It also
// defines the routes for forwarded requests and the trusted token issuers.
//
// [Read] and [Parse] are strict: they reject the whole file if it contains an unknown field or an ambiguous value.
// [File] watches the file while the gateway runs and keeps the last valid [Policy], so a broken, empty or missing file
// never lifts a restriction.
package policy

import (
	"cmp"
	"maps"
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
// [Policy.WithRegistry] and the [Remembered] keys. A nil Policy is the default policy: every project gets
// DefaultLocksPerMinute, forwarded requests are unlimited, and nothing is suspended or revoked.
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

	remembered *Remembered // nil unless a gateway has loaded the policy

	defaultThrottles []Throttle            // throttles in the default section, excluding unlimited ones
	planThrottles    map[string][]Throttle // effective throttles of each plan that sets any, including inherited ones but not unlimited ones
	scopes           []*scope              // routes and groups that have limits, in route order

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

	// HasUnknownPlan is true if the file defines plans, but not the one that the registry gives the project. Its limits
	// are then those of the default section, which may be far higher.
	HasUnknownPlan bool

	AllowedIPs        *IPList // addresses allowed to use its service-role credentials; nil means any
	HasOnlyAllowedIPs bool    // true if allowed_ips is the only field in the project's file entry

	planThrottles []Throttle    // throttles inherited from the plan and the default section
	revokedKeys   []string      // sorted IDs of the keys revoked in the file
	registration  *Registration // nil if it was never registered
	remembered    []uint64      // sorted digests of its Remembered keys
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
		plan, isDefined := p.plans[project.Plan]
		project.inherit(plan)
		project.HasUnknownPlan = !isDefined && len(p.plans) > 0
	}
	project.inherit(p.defaults)
	project.inherit(builtIn)
	project.planThrottles = p.throttlesOfPlan(project.Plan)
	project.HolderReserve = max(0, project.HolderReserve)
	return project
}

// IsEmpty reports whether the policy has no fields, like a file that contains only {}.
func (p *Policy) IsEmpty() bool { return len(p.orDefault().fields) == 0 }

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
	return found || p.registration.revokes(keyID) || p.remembers(keyID)
}
