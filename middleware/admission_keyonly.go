package middleware

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
)

// keyOnlyUse is how the key_only of a request's route has affected the search for its credential.
type keyOnlyUse struct {
	isSet   bool
	matters bool // true if the opposite value could have led to another credential
}

func newKeyOnlyUse(r *Record, route *policy.Route, source credentialSource) keyOnlyUse {
	if route.KeyOnly {
		return keyOnlyUse{isSet: true, matters: r.Has.Authorization}
	}
	return keyOnlyUse{matters: source == fromAuthorization || source == fromBrowser}
}

// isOutdated reports whether a route now reads another credential than the one that was checked. The request then has
// an unchecked key, or an unchecked token that the API expects the gateway to verify.
func (u keyOnlyUse) isOutdated(route *policy.Route) bool {
	readsCredentials := route.Auth != configs.ProxyAuthOff && route.Auth != policy.AuthDeny
	return readsCredentials && u.matters && u.isSet != route.KeyOnly
}

// challenge returns the WWW-Authenticate of a 401. With key_only, Bearer would tell a client to renew the API's token.
func (u keyOnlyUse) challenge() string {
	if u.isSet {
		return `ApiKey realm="api"`
	}
	return "Bearer"
}
