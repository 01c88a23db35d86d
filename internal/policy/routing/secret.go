package routing

import (
	"fmt"
	"slices"
)

// unclearSecret finds a route whose own send_secret would give the secret to an inherited upstream that doesn't get it
// otherwise. The operator may have meant GATEWAY_UPSTREAM instead, and a secret that was sent can't be taken back.
func (t *Table) unclearSecret(r *Route) mistake {
	inheritsUpstream := r.Upstream != nil && !r.Sets("upstream")
	if !r.SendSecret || !r.Sets("send_secret") || !inheritsUpstream || t.defaultUpstream.Host == "" {
		return mistake{}
	}

	service := r.Target.Service()
	isGivenSecret := func(other *Route) bool {
		return other.SendSecret && other.Sets("upstream") && other.Target.Service() == service
	}
	if service == t.defaultUpstream.Service() || slices.ContainsFunc(t.routes, isGivenSecret) {
		return mistake{}
	}

	return mistake{route: r, text: fmt.Sprintf("send_secret would give the secret to the upstream that this route inherits from %.100s, "+
		"not to GATEWAY_UPSTREAM; set upstream here to say which API gets it, or move send_secret to that route", r.SourceOf("upstream"))}
}
