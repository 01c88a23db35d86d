// Package reason has the texts about credentials that several packages share.
package reason

// Expired says why a credential past its expiry is refused.
const Expired = "the credential has expired; use a new one"

// ScopeIgnored explains why a key has more permissions than its scope suggests. It's a warning, and the key is accepted.
const ScopeIgnored = "OAuth's scope claims (scope, scp) don't limit a service-role key, so it has all permissions; " +
	"add permissions to its claims or, if its issuer is in the policy, to that issuer's rule"
