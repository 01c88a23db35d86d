package input

import (
	"regexp"
	"strings"
)

// These rules apply to every file with one secret per line. Pass each line through [Trim] first.

const (
	commentMark = `^(/{2,}|;+|-{2,}|/\*+)` // not proof of a comment: a base64 secret can also begin with //
	word        = `([A-Za-z][a-z]*|[A-Z]+)`
)

var (
	secretComment = regexp.MustCompile(`^#` +
		`|^(/{2,}|;+|-{2,}|::|/?\*+/?|(?i:rem))(\s|$)` +
		`|` + commentMark + word + `([ _.,:/-]+` + word + `)*\W*$` +
		`|` + commentMark + `[A-Za-z\d]{1,12}[.,:]?\s` + // a comment marker followed by the first word of a sentence
		`|^/\*.*\*/$|^<!--|^-----(BEGIN|END) `)

	otherFormats = []struct {
		name    string
		pattern *regexp.Regexp
	}{
		{"an htpasswd entry or a hash", regexp.MustCompile(`^([\w.@-]+:)?(\$(2[abxy]|apr1|argon2\w*|[156y])\$|\{[A-Z0-9]+\})`)},
		{"a comment", regexp.MustCompile(commentMark + `[A-Z]?[a-z\d_.,:/-]+\W*$|^[!%']\s`)}, // ambiguous: could also be a human-chosen password
		{"an assignment", regexp.MustCompile(`^(export +)?([A-Z][A-Z_]{2,}|[a-z][a-z_]{2,})(=[^=]| += |: )`)},
		{"a user name with a password", regexp.MustCompile(`^[a-z][a-z0-9._@-]{2,31}:\S`)},
		{"JSON, YAML or INI", regexp.MustCompile(`^(\{ *("|$)|[][}],?$|\[["\w ]+\]$|"\w+" *:|- |\w+:$)`)},
	}
)

// IsComment reports whether a line is a comment in one of the usual formats, or the BEGIN or END line of a PEM block.
// Such lines are easy to guess, so they must never be accepted as a secret.
func IsComment(line string) bool { return secretComment.MatchString(line) }

// MayBeProse reports whether a line has anything but visible ASCII characters. A generated secret never does, but a
// note usually has spaces, or is in a script that needs none.
func MayBeProse(line string) bool {
	return strings.ContainsFunc(line, func(r rune) bool { return r <= ' ' || r > '~' })
}

// OtherFormat returns the name of the format that a line seems to be in, such as "an assignment". It returns "" if the
// line looks like a bare secret.
func OtherFormat(line string) string {
	for _, format := range otherFormats {
		if format.pattern.MatchString(line) {
			return format.name
		}
	}
	return ""
}

// unexpanded matches a secret that consists entirely of a variable or command substitution. Unlike [CheckLiteral], it
// ignores partial matches, because a random secret could contain one by chance.
var unexpanded = regexp.MustCompile("^(\\$[A-Z_]+|\\$\\{.*\\}|\\$\\(.*\\)|`.* .*`|%[A-Z_]+%|\\{\\{.*\\}\\})$")

// IsUnexpanded reports whether secret looks like an unexpanded variable or command substitution.
func IsUnexpanded(secret string) bool { return unexpanded.MatchString(secret) }
