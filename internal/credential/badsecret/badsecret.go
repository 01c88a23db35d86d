// Package badsecret detects signing secrets that look like configuration mistakes and defines the warnings for them.
// The gateway still accepts such a secret, because keys in use may have been signed with it.
package badsecret

import (
	"strings"

	"github.com/project-locks/gateway/internal/health"
)

// PublicKeyAdvice says where a public key belongs.
const PublicKeyAdvice = `put a JWK into GATEWAY_JWKS_FILE, as {"keys":[…]}, and PEM into an issuer's jwks_file`

// Warning messages. Each is shown after the secret's location and a colon.
const (
	PublicKey = "this is a public key, but its text is used as the secret, so anyone who has it can sign keys; " +
		"replace it with a random secret, which invalidates the keys it signed, and " + PublicKeyAdvice
	Reference = "this looks like a path, a URL or a reference to a vault, but its text is used as the secret, and is easy to guess; " +
		"write the secret itself, or put a path into GATEWAY_JWT_SECRET_FILE or a URL into GATEWAY_JWKS_URL, and replace all keys"
	Joined = "a new secret was appended to an old one without a line break; the old secret works until a restart, " +
		"so split the line, and keep the old secret unless it leaked"
)

// Problems converts critical configuration warnings to problems and returns the remaining warnings separately.
func Problems(warnings []string) (problems []health.Problem, others []string) {
	for _, warning := range warnings {
		if place, found := strings.CutSuffix(warning, ": "+PublicKey); found {
			problems = append(problems, health.SecretPublic.New(place))
		} else if place, found := strings.CutSuffix(warning, ": "+Joined); found {
			problems = append(problems, health.SecretsJoined.New(place))
		} else {
			others = append(others, warning)
		}
	}
	return problems, others
}
