package badsecret

import "regexp"

const (
	pathStart = `(@?(~|\.\.?)?/|[A-Za-z]:[\\/]+|[a-z]{3,}/)`
	word      = `([a-z\d]+|[A-Z\d]+|([A-Z]?[a-z]{3,})+\d*)` // excludes random text, which switches case more often than words do
)

var (
	path        = regexp.MustCompile(`^` + pathStart + `[./]*` + word + `([-_. /\\]+` + word + `)+$`)
	usualFolder = regexp.MustCompile(`^/(run|etc|var|opt|mnt|srv|usr|tmp|app|data|home|root|Users|secrets?|vault)/|^(secrets?|projects)/`)
	onlyBase64  = regexp.MustCompile(`^[A-Za-z\d+/]+$`)

	url   = regexp.MustCompile(`^(https?://|[a-z][a-z\d+-]+://[\w ./-]+([:@?#][\w./:@?#&=%-]+)?$)|"jwks?_ur[il]\\?"`)
	vault = regexp.MustCompile(`^((/var)?/run/secrets/|arn:aws|vault:|(file|ssm):/[\w./-]+$|(secret|keyvault)ref:|@Microsoft\.KeyVault\(|<path:)`)
)

// IsReference reports whether text looks like a secret's location rather than the secret itself: a path, a URL or an
// unresolved vault reference.
func IsReference(text string) bool {
	// One in 64 base64 secrets starts with a slash, so a leading slash alone doesn't indicate a path.
	mayBeRandom := onlyBase64.MatchString(text) && !usualFolder.MatchString(text)
	isPath := path.MatchString(text) && !mayBeRandom
	return isPath || url.MatchString(text) || vault.MatchString(text)
}
