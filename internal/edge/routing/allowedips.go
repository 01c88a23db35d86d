package routing

import (
	"fmt"

	"github.com/project-locks/gateway/configs/policy"
)

// hasOtherIPs reports whether the allowed_ips of a admits an address that the one of b refuses.
func (a *access) hasOtherIPs(b *access) bool {
	switch {
	case b.ips == nil, a.ips == b.ips:
		return false
	case a.ips == nil:
		return true
	}

	// Requests compare routes too, and can't afford to go through long lists.
	isCovered, isKnown := a.coveredBy.Load(b.ips)
	if !isKnown {
		isCovered = b.ips.Covers(a.ips)
		a.coveredBy.Store(b.ips, isCovered)
	}
	return !isCovered.(bool) //nolint:errcheck,forcetypeassert // the map has nothing else
}

// checksBeyond names the fields in which a weaker route has to equal r, for advice.
func (r *Route) checksBeyond(weaker *Route) string {
	if weaker.access.hasOtherIPs(r.access) {
		return "auth and allowed_ips"
	}
	return "auth"
}

// droppedListWarning warns if r takes requests from a pattern with allowed_ips, and admits other addresses without
// saying so.
func (t *Table) droppedListWarning(r *Route) *Warning {
	if r.AllowedIPs.From == r.Prefix {
		return nil
	}

	pattern, path := t.shadowedBy(r, func(other *Route) bool {
		return other.AllowedIPs.From == other.Prefix && r.access.hasOtherIPs(other.access)
	})
	if pattern == nil {
		return nil
	}
	return &Warning{r, fmt.Sprintf("takes requests for %s from %s, but doesn't inherit its allowed_ips, because that is a pattern; "+
		"add the same list, or allowed_ips: any if that is intended", displayPath(path), pattern.Name())}
}

// PreflightIPs returns the allowed_ips for a preflight that the gateway answers. It's that of the request that the browser
// asks about, whose pattern may have another list than the plain route with cors.
func (t *Table) PreflightIPs(method, path string) policy.Inherited[*policy.IPList] {
	if asked, err := t.Match(&Request{Method: method, Path: path}); err == nil {
		return asked.AllowedIPs
	}
	return t.Covering(path).AllowedIPs
}
