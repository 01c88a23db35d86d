// Package mask hides the credentials that clients put into paths.
package mask

import (
	"regexp"
	"strings"
)

const (
	object = `e(?:y[AJ]|w[k0o])`    // the start of a JSON object in base64: "{", then a quote or white space
	part   = `(?:[\w-]|%3[Dd]|=)`   // one character of base64url, or padding
	dot    = `(?:\.|%(?:25)*2[Ee])` // a dot, which may be percent-encoded several times

	signed    = object + part + `{8,}` + dot + object + part + `+` + dot + part + `*`
	encrypted = `eyJ` + part + `{16,}(?:` + dot + part + `*){4}`
)

var token = regexp.MustCompile(signed + `|` + encrypted)

// Tokens replaces each JSON Web Token in a path with "[token]". A prefix like sk- stays.
func Tokens(path string) string {
	if !strings.Contains(path, "ey") && !strings.Contains(path, "ew") { // a shortcut for most paths
		return path
	}
	return token.ReplaceAllLiteralString(path, "[token]")
}
