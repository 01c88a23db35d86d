package mask

import (
	"regexp"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

// onlyKeyID matches what [Name] makes of a text that is one key and nothing else.
var onlyKeyID = regexp.MustCompile(`^` + regexp.QuoteMeta(idStart) + `[0-9a-f]{16}\}$`)

// Method replaces an HTTP method that is long enough to be a key or a lock token. Almost any word is a valid method, so
// a client that mixes up its arguments can send a secret as one. Masking is idempotent.
func Method(method string) string {
	// These are the only methods in IANA's registry that are as long as a key.
	if len(method) < issuedkey.MinAdopted || method == "BASELINE-CONTROL" || method == "UPDATEREDIRECTREF" {
		return method
	}

	if masked := Name(method); onlyKeyID.MatchString(masked) { // tells the operator which key to replace
		return masked
	}
	return Placeholder
}
