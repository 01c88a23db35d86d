package ineffective

import (
	"slices"

	"github.com/project-locks/gateway/internal/edge/routing"
	"github.com/project-locks/gateway/internal/limitname"
)

// inherited warns about a limit that applies neither on the route that sets it, nor on one that inherits it. It takes all
// routes, and those that forward requests.
func (f *finder) inherited(all, forwarding []*routing.Route) {
	// Both are keyed by the route that sets the limit.
	limitsAddresses := map[string]bool{}
	limitsBodies := map[string]bool{}
	for _, r := range forwarding {
		limitsBodies[r.MaxBody.From] = true
		if r.AdmitsStrangers() {
			limitsAddresses[r.IPRequestsPerMinute.From] = true
		}
	}

	for _, r := range all {
		if limit := r.IPRequestsPerMinute; limit.Value > 0 && limit.From == r.Prefix && !limitsAddresses[r.Prefix] {
			f.warnAt(r.Line, limitname.IPPerMinute+" of route "+r.Prefix,
				"it counts only requests without a credential or with an anon key, and no route with this limit admits those; "+
					"use requests_per_minute or caller_requests_per_minute")
		}
		if limit := r.MaxBody; limit.Value > 0 && limit.From == r.Prefix && !limitsBodies[r.Prefix] {
			f.warnAt(r.Line, limitname.MaxBody+" of route "+r.Prefix, "no route with this limit forwards requests; remove it")
		}
	}

	if len(forwarding) > 0 && !slices.ContainsFunc(forwarding, func(r *routing.Route) bool { return r.CORS.Value == nil }) {
		f.variable("every forwarded path has cors, so the gateway answers all preflights", "GATEWAY_PROXY_PREFLIGHT")
	}
}
