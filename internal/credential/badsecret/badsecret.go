// Package badsecret recognizes secrets that are configuration mistakes. A false match stops a gateway from
// starting, so the checks would rather miss an unusual mistake than match a random secret.
package badsecret

import (
	"slices"
	"strings"
	"unicode"

	"github.com/project-locks/gateway/internal/health"
)

// PublicKeyAdvice says where a public key belongs.
const PublicKeyAdvice = `put a JWK into GATEWAY_JWKS_FILE, as {"keys":[…]}, and PEM into an issuer's jwks_file`

// Critical warnings. They're shown after the secret's location and a colon.
const (
	Joined = "a new secret was appended to an old one without a line break; the old secret works until a restart, " +
		"so split the line, and keep the old secret unless it leaked"
	Guessable = "a line with spaces or hardly any distinct characters can't be one of several secrets; " +
		"if it's a note, start it with #, and replace any keys that it signed; " +
		"if it's a passphrase, follow docs/keys.md#replace-a-passphrase"
)

// IsGuessable reports whether text has spaces or hardly any distinct characters, unlike a generated secret. Such a line
// may be a note without a comment marker, so it can't be one of a file's several secrets or passwords.
func IsGuessable(text string) bool {
	const minSymbols = 8 // 32 random hex digits have fewer once in 30 million times
	symbols := slices.Compact(slices.Sorted(slices.Values([]rune(text))))
	return len(symbols) < minSymbols || slices.ContainsFunc(symbols, unicode.IsSpace)
}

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
