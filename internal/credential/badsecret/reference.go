package badsecret

import "regexp"

const (
	pathStart = `(@?(~|\.\.?)?/|[A-Za-z]:[\\/]+|[a-z]{3,}/)`
	word      = `([a-z\d]+|[A-Z\d]+|([A-Z]?[a-z]{3,})+\d*)` // random text changes its case more often
)

var (
	path        = regexp.MustCompile(`^` + pathStart + `[./]*` + word + `([-_. /\\]+` + word + `)+$`)
	usualFolder = regexp.MustCompile(`^/(run|etc|var|opt|mnt|srv|usr|tmp|app|data|home|root|Users|secrets?|vault)/|^(secrets?|projects)/`)
	onlyBase64  = regexp.MustCompile(`^[A-Za-z\d+/]+$`)

	url   = regexp.MustCompile(`^(https?://|[a-z][a-z\d+-]+://[\w ./-]+([:@?#][\w./:@?#&=%-]+)?$)|"jwks?_ur[il]\\?"`)
	vault = regexp.MustCompile(`^((/var)?/run/secrets/|arn:aws|vault:|(file|ssm):/[\w./-]+$|(secret|keyvault)ref:|@Microsoft\.KeyVault\(|<path:)`)
)

// IsReference reports whether a text says where a secret is, as a path, a URL, or a reference that a vault's tool
// should have resolved.
func IsReference(text string) bool {
	// One in 64 secrets in base64 begins with a slash, so that needs more evidence.
	mayBeRandom := onlyBase64.MatchString(text) && !usualFolder.MatchString(text)
	isPath := path.MatchString(text) && !mayBeRandom
	return isPath || url.MatchString(text) || vault.MatchString(text)
}
