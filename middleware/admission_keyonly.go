package middleware

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// keyOnlyUse records how the route's key_only setting affected a request's credential lookup.
type keyOnlyUse struct {
	isSet   bool
	matters bool // true if toggling key_only could have selected a different credential
}

func newKeyOnlyUse(r *Record, route *policy.Route, source credentialSource) keyOnlyUse {
	if route.KeyOnly {
		return keyOnlyUse{isSet: true, matters: r.Has.Authorization}
	}
	return keyOnlyUse{matters: source == fromAuthorization || source == fromBrowser}
}

// isOutdated reports whether key_only has changed since the request was admitted, in a way that makes the route read a
// different credential. The gateway hasn't verified that other credential, but the API would assume that it has.
func (u keyOnlyUse) isOutdated(route *policy.Route) bool {
	readsCredentials := route.Auth != configs.ProxyAuthOff && route.Auth != policy.AuthDeny
	return readsCredentials && u.matters && u.isSet != route.KeyOnly
}

// challenge returns the WWW-Authenticate value for a 401. It avoids Bearer on key_only routes, where that would prompt
// the client to refresh the API's own token.
func (u keyOnlyUse) challenge() string {
	if u.isSet {
		return `ApiKey realm="api"`
	}
	return "Bearer"
}
