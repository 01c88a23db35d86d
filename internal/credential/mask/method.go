package mask

import "github.com/project-locks/gateway/internal/credential/issuedkey"

// Method replaces an HTTP method that is long enough to be a key or a lock token. Almost any word is a valid method, so
// a client that mixes up its arguments can send a secret as one.
func Method(method string) string {
	// IANA's registry has only these two methods of that length.
	if len(method) < issuedkey.MinAdopted || method == "BASELINE-CONTROL" || method == "UPDATEREDIRECTREF" {
		return method
	}
	return Placeholder
}
