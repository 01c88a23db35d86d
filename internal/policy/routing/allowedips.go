package routing

import "github.com/project-locks/gateway/internal/policy"

// hasOtherIPs reports whether the receiver admits any IP address that b refuses.
func (a *access) hasOtherIPs(b *access) bool {
	switch {
	case b.ips == nil, a.ips == b.ips:
		return false
	case a.ips == nil:
		return true
	}

	// Cache the result: routes are also compared at request time, when scanning long lists would be too slow.
	isCovered, isKnown := a.coveredBy.Load(b.ips)
	if !isKnown {
		isCovered = b.ips.Covers(a.ips)
		a.coveredBy.Store(b.ips, isCovered)
	}
	return !isCovered.(bool) //nolint:errcheck,forcetypeassert // the map has nothing else
}

// checksBeyond names the policy fields that the weaker route would have to copy from r to be equally strict. The result
// is used in messages.
func (r *Route) checksBeyond(weaker *Route) string {
	if weaker.access.hasOtherIPs(r.access) {
		return "auth and allowed_ips"
	}
	return "auth"
}

// PreflightIPs returns the allowed_ips list for a preflight that the gateway answers itself. The list comes from the
// route of the request that the preflight asks about. That route may be a pattern, so its list can differ from that of
// the plain route on which cors is set.
func (t *Table) PreflightIPs(method, path string) policy.Inherited[*policy.IPList] {
	if asked, err := t.Match(&Request{Method: method, Path: path}); err == nil {
		return asked.AllowedIPs
	}
	return t.Covering(path).AllowedIPs
}
