package admission

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/iplists"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file enforces blocked_ips and allowed_ips. Each list is checked as early as possible: blocked_ips in Enter, the
// route's allowed_ips in Admit, and the project's allowed_ips in verify.

// PermitIP returns an error if blocked_ips or the route's allowed_ips refuses the client. Admit and Readmit call it too.
func (a *Admission) PermitIP(c *fasthttp.RequestCtx, r *request.Record, route *policy.Route) error {
	return a.checkLists(c, r, iplists.Lists{Blocked: a.blockedIPs(), Route: route.AllowedIPs.Value})
}

func (a *Admission) blockedIPs() *policy.IPList {
	if a.Policy == nil { // Policy is optional if the Admission never verifies credentials
		return nil
	}
	return a.Policy().BlockedIPs()
}

// checkLists returns an error if any of the IP lists refuses the request. The error doesn't reveal their entries.
func (a *Admission) checkLists(c *fasthttp.RequestCtx, r *request.Record, lists iplists.Lists) error {
	if lists.IsEmpty() || isExemptFromLists(c, r) {
		return nil
	}

	if !r.IP.IsValid() { // Admit was called without Enter
		a.findClient(c, r)
	}

	if verdict := lists.Check(r.IP); verdict != iplists.Passes {
		return listRefusal("The IP address "+r.IP.String(), verdict)
	}

	// An allowlist that covers a private network must not admit everyone behind a load balancer in that network.
	for _, address := range r.UnverifiedIPs {
		switch verdict := lists.Check(address); {
		case verdict == iplists.Passes:
		case address.IsValid():
			return listRefusal("The IP address "+address.String()+" in X-Forwarded-For", verdict)
		default:
			return listRefusal("The unknown address in X-Forwarded-For", verdict)
		}
	}
	return nil
}

// findClient records the addresses that the request came from.
func (a *Admission) findClient(c *fasthttp.RequestCtx, r *request.Record) {
	r.IP = clientconn.Address(c, a.Trusted)
	r.UnverifiedIPs = clientconn.Unverified(c, a.Trusted)
}

// listRefusal returns the error for an address that a list refuses. subject names the address.
func listRefusal(subject string, verdict iplists.Verdict) error {
	var why string
	switch verdict {
	case iplists.Passes:
		return nil
	case iplists.Blocked:
		why = "is blocked"
	case iplists.NotForRoute:
		why = "isn't allowed to access this path"
	case iplists.NotForProject:
		why = "isn't allowed to use this project's service-role keys"
	}

	refusal := request.Forbidden(subject + " " + why + "." + contactProvider)
	refusal.IsByIPList = true
	return refusal
}

// isExemptFromLists reports whether a request bypasses the IP lists, as renewals, releases, console requests and
// an app's own lock requests do. A worker must not lose its lock because a list is wrong or its address changed.
func isExemptFromLists(c *fasthttp.RequestCtx, r *request.Record) bool {
	isFromHolder := r.Operation == lockcore.Renew.String() || r.Operation == lockcore.Release.String()
	return isFromHolder || isOperator(c) || request.InProcessOf(c) != nil
}

func isByIPList(err error) bool {
	p, ok := errors.AsType[*request.ErrorResponse](err)
	return ok && p.IsByIPList
}

// recheckIP returns a function that reports whether the current IP lists still admit the request. The function doesn't retain r.
func (a *Admission) recheckIP(r *request.Record) func(*policy.Route) bool {
	ip, unverified := r.IP, r.UnverifiedIPs
	id, role := r.Caller.Project, r.Caller.Kind
	return func(route *policy.Route) bool {
		lists := iplists.Lists{Blocked: a.blockedIPs(), Route: route.AllowedIPs.Value}
		if role != "" {
			project := a.Policy().Project(id)
			lists.Project = iplists.OfProject(&project, role)
		}

		isRefused := func(address netip.Addr) bool { return lists.Check(address) != iplists.Passes }
		return !isRefused(ip) && !slices.ContainsFunc(unverified, isRefused)
	}
}
