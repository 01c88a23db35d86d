package badsecret

import (
	"regexp"

	"github.com/project-locks/gateway/internal/setup/input"
)

// Syntax alone can't tell a reference from a random secret. One in 64 base64 secrets starts with a slash, and one in
// 125,000 of Django's has the form $(…). So a reference must also contain words that a person wrote.

const (
	variableDirectory = `(\$(env:)?\w+|\$\{\w+\}|%\w+%|%[a-zA-Z])` // the last form is a systemd specifier
	relativeDirectory = `\.?[a-z]{3,}([-_][a-z]+)*`

	pathStart = `(@?(~|\.\.?)?/|([A-Za-z]:|` + variableDirectory + `)[\\/]+|` + relativeDirectory + `/)`
	word      = `([a-z\d]+|[A-Z\d]+|([A-Z]?[a-z]{3,})+\d*)` // excludes random text, which switches case more often than words do
)

var (
	// usualWord matches the words that people use for a secret and its location. The short ones must follow a separator,
	// or they would appear by chance too often.
	usualWord = regexp.MustCompile(`(?i)secret|signing|password|credential|private|gateway|config|urandom|openssl` +
		`|[-_./\\ ](jwt|keys?|token|vault|hmac|hs256|txt|pem|env|json)([-_./\\ ]|\W*$)|^\W+jwt_`)
	threeWords = regexp.MustCompile(`(?i)([a-z]{3,}[_ ]){2}[a-z]{3,}`)

	path           = regexp.MustCompile(`^` + pathStart + `[./]*` + word + `([-_. /\\]+` + word + `)+$`)
	usualDirectory = regexp.MustCompile(`^/(run|etc|var|opt|mnt|srv|usr|tmp|app|data|home|root|Users)/|^(secrets?|projects)/`)
	passphrase     = regexp.MustCompile(`^[a-z]+(/[A-Za-z\d]+)+$`) // words with slashes between them
	labeledHex     = regexp.MustCompile(`(?i)[\da-f]{32}$`)        // a random secret after a label, like gateway/jwt-

	anyURL   = regexp.MustCompile(`^[a-z][a-z\d+-]+://[\w ./-]+([:@?#][\w./:@?#&=%-]+)?$`)
	knownURL = regexp.MustCompile(`^https?://|"jwks?_ur[il]\\?"`)
	vault    = regexp.MustCompile(`^((/var)?/run/secrets/|arn:aws|vault:|(file|ssm):/[\w./-]+$|(secret|keyvault)ref:|@Microsoft\.KeyVault\(|<path:)`)

	// otherVariable matches the forms that input.IsUnexpanded doesn't know: names with lowercase letters or digits, and ERB tags.
	otherVariable = regexp.MustCompile(`^(\$(env:)?\w+|%\w+%|<%=.*%>)$`)
)

// IsReference reports whether text is a secret's location rather than the secret itself: a path, a URL or an
// unresolved vault reference.
func IsReference(text string) bool {
	switch {
	case knownURL.MatchString(text) || vault.MatchString(text):
		return true
	case path.MatchString(text):
		mayBeRandom := passphrase.MatchString(text) || labeledHex.MatchString(text)
		return usualDirectory.MatchString(text) || (usualWord.MatchString(text) && !mayBeRandom)
	}
	return anyURL.MatchString(text) && usualWord.MatchString(text)
}

// IsVariable reports whether text is a variable, command or template that wasn't expanded.
func IsVariable(text string) bool {
	if input.IsUnexpanded(text) {
		return usualWord.MatchString(text) || threeWords.MatchString(text)
	}
	return otherVariable.MatchString(text) && usualWord.MatchString(text)
}
