package routing

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unique"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// access describes the requests that a route admits, so that routes can be compared.
type access struct {
	everyone   bool // true if no credential is needed; the credential fields below are then unset
	preflights bool // true if CORS preflights pass without a credential
	terms           // costs and limits that apply to admitted requests

	ips       *policy.IPList // the admitted addresses; nil admits all
	coveredBy *sync.Map      // cached results of list.Covers(ips), keyed by other routes' IP lists

	roles       []auth.Kind        // the admitted roles; empty admits no credential
	projects    map[uuid.UUID]bool // the admitted projects; nil admits all
	plans       []string           // the admitted plans; nil admits all projects, even those without a plan
	permissions []string           // a caller needs all of these
	suspended   bool               // true if suspended projects are admitted too

	projectList unique.Handle[string] // interned project list, for fast comparison at request time
}

// privateRoles are the roles that "auth: required" admits. An anon key is public, so it proves nothing about its sender.
var privateRoles = []auth.Kind{auth.ServiceRole, auth.AuthUser, auth.Guest}

// accessOf returns the callers that a route admits. Route.fillIn sets the ips, preflights and terms fields.
func accessOf(r *policy.Route) access {
	switch r.Auth {
	case configs.ProxyAuthOff, configs.ProxyAuthOptional:
		return access{everyone: true}
	case string(auth.ServiceRole):
		return access{roles: []auth.Kind{auth.ServiceRole}, suspended: true}
	case policy.AuthDeny:
		return access{}
	case policy.AuthRequirement:
		return accessBy(r.Requirement)
	}
	return access{roles: privateRoles, suspended: true}
}

// accessBy returns the callers that a requirement admits. A nil project or plan list imposes no restriction, while an
// empty one admits nobody.
func accessBy(r *policy.Requirement) access {
	if r.Plans != nil && len(r.Plans) == 0 {
		return access{}
	}

	a := access{roles: r.Roles, plans: r.Plans, permissions: r.Permissions}
	if r.Projects == nil {
		return a
	}
	if len(r.Projects) == 0 {
		return access{}
	}

	var list []byte
	a.projects = make(map[uuid.UUID]bool, len(r.Projects))
	for _, id := range r.Projects {
		list = append(list, id[:]...)
		a.projects[id] = true
	}
	a.projectList = unique.Make(string(list))
	return a
}

func (a *access) hasCallers() bool { return a.everyone || len(a.roles) > 0 }

// admitsBrowsers reports whether the route admits callers that might be browsers. Any caller might be one, except for a
// caller with a service-role key.
func (a *access) admitsBrowsers() bool {
	return a.everyone || slices.ContainsFunc(a.roles, func(role auth.Kind) bool { return role != auth.ServiceRole })
}

// admitsUnauthenticated reports whether the route admits requests that have no credential or only the public anon key.
func (a *access) admitsUnauthenticated() bool {
	return a.everyone || slices.Contains(a.roles, auth.Anon)
}

// isWeakerThan reports whether the receiver admits any request that b refuses, or lets a request evade one of b's
// terms, such as a cost or a rate limit.
func (a *access) isWeakerThan(b *access) bool { return a.admitsMore(b) || a.hasOtherPreflights(b) }

// admitsMore is like isWeakerThan but ignores preflights.
func (a *access) admitsMore(b *access) bool {
	return a != b && (a.evadedTerm(b) != nil || a.hasOtherCallers(b))
}

// evadedTerm returns a cost, limit or other term of b that the receiver's callers would evade, or nil if there is none.
func (a *access) evadedTerm(b *access) *term {
	if !a.hasCallers() {
		return nil
	}
	return a.evaded(&b.terms)
}

// hasOtherPreflights reports whether the receiver forwards any preflight that b refuses.
func (a *access) hasOtherPreflights(b *access) bool {
	refusesAll := !b.preflights && !b.everyone
	return a.preflights && (refusesAll || a.hasOtherIPs(b))
}

// hasOtherCallers reports whether the receiver admits any caller that b refuses. Unlike isWeakerThan, it ignores
// preflights and terms such as costs and limits.
func (a *access) hasOtherCallers(b *access) bool {
	return a.hasOtherCredentials(b) || (a.hasCallers() && a.hasOtherIPs(b))
}

// hasOtherCredentials is like hasOtherCallers but also ignores IP restrictions.
func (a *access) hasOtherCredentials(b *access) bool {
	switch {
	case b.everyone:
		return false
	case a.everyone:
		return true
	case len(a.roles) == 0:
		return false
	case a.suspended && !b.suspended:
		return true
	}

	// Both require a credential, so compare their requirements. The * permission implies all others.
	needsLess := !slices.Contains(a.permissions, "*") && !containsAll(a.permissions, b.permissions)
	hasOtherPlans := b.plans != nil && (a.plans == nil || !containsAll(b.plans, a.plans))
	return needsLess || hasOtherPlans || !containsAll(b.roles, a.roles) || a.hasOtherProjects(b)
}

// hasOtherProjects reports whether the receiver admits any project that b refuses.
func (a *access) hasOtherProjects(b *access) bool {
	if b.projects == nil || a.projectList == b.projectList {
		return false
	}
	for id := range a.projects {
		if !b.projects[id] {
			return true
		}
	}
	return a.projects == nil
}

func containsAll[T comparable](list, wanted []T) bool {
	return !slices.ContainsFunc(wanted, func(value T) bool { return !slices.Contains(list, value) })
}

// accessCache interns access values, so that routes that admit the same requests can be compared by pointer.
type accessCache map[string]*access

func (known accessCache) intern(a access) *access {
	identity := a
	identity.projects = nil // a long list is slow to format, and projectList identifies it

	key := fmt.Sprintf("%#v", identity)
	if known[key] == nil {
		a.coveredBy = new(sync.Map)
		known[key] = &a
	}
	return known[key]
}

// Admits returns a human-readable description of the callers that the route admits.
func (r *Route) Admits() string {
	if r.closedBy != nil {
		return "nobody, because its paths belong to " + r.closedBy.route.Name()
	}
	if r.Lock.Value != "" && r.access.hasCallers() {
		return r.callers() + ", while it holds the lock " + r.Lock.Value
	}
	return r.callers()
}

// callers is like [Route.Admits] but considers only the route's own checks.
func (r *Route) callers() string {
	if a := r.access; a.ips != nil && a.hasCallers() {
		return r.credentials() + ", but only from " + a.ips.String()
	}
	return r.credentials()
}

// credentials is like [Route.callers] but omits IP restrictions.
func (r *Route) credentials() string {
	switch a := r.access; {
	case a.everyone:
		return "everyone"
	case len(a.roles) == 0:
		return "nobody"
	case r.Auth == configs.ProxyAuthRequired:
		return "any project credential except an anon key"
	case r.Requirement == nil:
		return "any service-role key"
	}

	text := "role " + join(r.Requirement.Roles, " or ")
	if projects := r.Requirement.Projects; projects != nil {
		text += ", of project " + join(projects, " or ")
	}
	if plans := r.Requirement.Plans; plans != nil {
		text += ", on plan " + join(plans, " or ")
	}
	if permissions := r.Requirement.Permissions; permissions != nil {
		text += ", with permission " + join(permissions, " and ")
	}
	return text
}

// join formats the first four values, followed by a count of the rest.
func join[T any](values []T, separator string) string {
	const shown = 4
	var texts []string
	for _, value := range values[:min(len(values), shown)] {
		texts = append(texts, fmt.Sprint(value))
	}
	if more := len(values) - shown; more > 0 {
		texts = append(texts, fmt.Sprintf("%d more", more))
	}
	return strings.Join(texts, separator)
}
