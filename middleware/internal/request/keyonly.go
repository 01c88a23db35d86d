package request

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// KeyOnlyUse records how the route's key_only setting affected a request's credential lookup.
type KeyOnlyUse struct {
	IsSet   bool
	Matters bool // true if toggling key_only could have selected a different credential
}

// IsOutdated reports whether key_only has changed since the request was admitted, in a way that makes the route read a
// different credential. The gateway hasn't verified that other credential, but the API would assume that it has.
func (u KeyOnlyUse) IsOutdated(route *policy.Route) bool {
	readsCredentials := route.Auth != configs.ProxyAuthOff && route.Auth != policy.AuthDeny
	return readsCredentials && u.Matters && u.IsSet != route.KeyOnly
}

// challenge returns the WWW-Authenticate value for a 401. It avoids Bearer on key_only routes, where that would prompt
// the client to refresh the API's own token.
func (u KeyOnlyUse) challenge() string {
	if u.IsSet {
		return `ApiKey realm="api"`
	}
	return "Bearer"
}
