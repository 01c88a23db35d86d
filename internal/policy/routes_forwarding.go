package policy

import "strings"

// forwardingFields lists the fields that say where to forward requests and where to find their keys.
var forwardingFields = []string{"upstream", "strip_prefix", "send_secret", "key_header", "key_scheme", "key_query", "key_only"}

// SourceOf returns the Prefix of the route that sets upstream, strip_prefix, send_secret or one of the key_ fields for r.
// It returns "" if no route does.
func (r *Route) SourceOf(field string) string { return (*r.sourcesFor(field))[field] }

// Sets reports whether r itself sets one of the fields that [Route.SourceOf] accepts.
func (r *Route) Sets(field string) bool { return r.Prefix != "" && r.SourceOf(field) == r.Prefix }

func (r *Route) setSource(field, prefix string) {
	sources := r.sourcesFor(field)
	if *sources == nil {
		*sources = map[string]string{}
	}
	(*sources)[field] = prefix
}

func (r *Route) sourcesFor(field string) *map[string]string {
	if strings.HasPrefix(field, "key_") {
		return &r.keySources
	}
	return &r.upstreamSources
}

// TakeUpstream replaces the route's upstream, strip_prefix and send_secret with those of another route.
func (r *Route) TakeUpstream(from *Route) {
	r.Upstream = from.Upstream
	r.StripPrefix = from.StripPrefix
	r.SendSecret = from.SendSecret
	r.upstreamSources = from.upstreamSources
}

// TakeKeys replaces the route's key_ fields with those of another route.
func (r *Route) TakeKeys(from *Route) {
	r.KeyScheme = from.KeyScheme
	r.KeyHeader = from.KeyHeader
	r.KeyQuery = from.KeyQuery
	r.KeyOnly = from.KeyOnly
	r.keySources = from.keySources
}

// inheritField copies the parent's value of a forwarding field, unless the route sets the field itself.
func inheritField[T any](route, above *Route, field string, own *T, inherited T) {
	if source := above.SourceOf(field); source != "" && !route.Sets(field) {
		*own = inherited
		route.setSource(field, source)
	}
}

// inheritUpstream sends a route's requests where its parent's go. A route with its own upstream inherits nothing,
// because that API may have other paths and must get the secret only if the route says so.
func inheritUpstream(route, above *Route) {
	if route.Sets("upstream") {
		return
	}
	inheritField(route, above, "upstream", &route.Upstream, above.Upstream)
	inheritField(route, above, "strip_prefix", &route.StripPrefix, above.StripPrefix)
	inheritField(route, above, "send_secret", &route.SendSecret, above.SendSecret)
}

// inheritKeys makes a route look for keys where its parent does. It must run before the route inherits its auth.
func (p *parser) inheritKeys(route, above *Route) {
	inheritField(route, above, "key_header", &route.KeyHeader, above.KeyHeader)
	inheritField(route, above, "key_query", &route.KeyQuery, above.KeyQuery)
	if !route.KeyOnly {
		inheritField(route, above, "key_scheme", &route.KeyScheme, above.KeyScheme)
	}

	// key_only leaves Authorization unchecked, so a route with its own auth must set it explicitly. It also isn't
	// inherited if the route needs Authorization, because it has a key_scheme or nowhere else to read a key from.
	hasOwnAuth := route.Auth != "" && !route.isPattern()
	needsAuthorization := route.KeyScheme != "" || (route.KeyHeader == "" && route.KeyQuery == "")
	if !hasOwnAuth && !needsAuthorization {
		inheritField(route, above, "key_only", &route.KeyOnly, above.KeyOnly)
	}

	switch {
	case route.isPattern(): // see checkPatterns
	case route.KeyOnly && route.KeyHeader == "" && route.KeyQuery == "":
		p.routeErrorf(route, "key_only needs somewhere other than Authorization to read the key from; add key_header or key_query")
	case route.CostHeader != "" && strings.EqualFold(route.CostHeader, route.KeyHeader):
		p.routeErrorf(route, "cost_header is the same as the key_header that it inherits from %.100s, and would be removed from requests; "+
			"choose another name", route.SourceOf("key_header"))
	}
}
