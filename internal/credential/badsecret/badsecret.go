// Package badsecret recognizes signing secrets that are configuration mistakes. A false match stops a gateway from
// starting, so the checks would rather miss an unusual mistake than match a random secret.
package badsecret

import (
	"strings"

	"github.com/project-locks/gateway/internal/health"
)

// PublicKeyAdvice says where a public key belongs.
const PublicKeyAdvice = `put a JWK into GATEWAY_JWKS_FILE, as {"keys":[…]}, and PEM into an issuer's jwks_file`

// Critical warnings. They're shown after the secret's location and a colon.
const (
	Joined = "a new secret was appended to an old one without a line break; the old secret works until a restart, " +
		"so split the line, and keep the old secret unless it leaked"
	Guessable = "a line with spaces, non-ASCII text or hardly any distinct characters can't be one of several secrets; " +
		"if it's a note, start it with #, and replace any keys that it signed; " +
		"if it's a passphrase, follow docs/keys.md#replace-a-passphrase"
)

// Problems converts critical configuration warnings to problems and returns the remaining warnings separately.
func Problems(warnings []string) (problems []health.Problem, others []string) {
	for _, warning := range warnings {
		if place, found := strings.CutSuffix(warning, ": "+Joined); found {
			problems = append(problems, health.SecretsJoined.New(place))
		} else if place, found := strings.CutSuffix(warning, ": "+Guessable); found {
			problems = append(problems, health.SecretGuessable.New(place))
		} else {
			others = append(others, warning)
		}
	}
	return problems, others
}
