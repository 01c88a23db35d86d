package input

import "regexp"

// These rules are for all files with one secret per line. They take a line after [Trim].

const (
	commentMark = `^(/{2,}|;+|-{2,}|/\*+)` // random text can begin with one too, as base64 can with //
	word        = `([A-Za-z][a-z]*|[A-Z]+)`
)

var (
	secretComment = regexp.MustCompile(`^#` +
		`|^(/{2,}|;+|-{2,}|::|/?\*+/?|(?i:rem))(\s|$)` +
		`|` + commentMark + word + `([ _.,:/-]+` + word + `)*\W*$` +
		`|` + commentMark + `[A-Za-z\d]{1,12}[.,:]?\s` + // the first word of a sentence
		`|^/\*.*\*/$|^<!--|^-----(BEGIN|END) `)

	otherFormats = []struct {
		name  string
		looks *regexp.Regexp
	}{
		{"an htpasswd entry or a hash", regexp.MustCompile(`^([\w.@-]+:)?(\$(2[abxy]|apr1|argon2\w*|[156y])\$|\{[A-Z0-9]+\})`)},
		{"a comment", regexp.MustCompile(commentMark + `[A-Z]?[a-z\d_.,:/-]+\W*$|^[!%']\s`)}, // but people choose such passwords too
		{"an assignment", regexp.MustCompile(`^(export +)?([A-Z][A-Z_]{2,}|[a-z][a-z_]{2,})(=[^=]| += |: )`)},
		{"a user name with a password", regexp.MustCompile(`^[a-z][a-z0-9._@-]{2,31}:\S`)},
		{"JSON, YAML or INI", regexp.MustCompile(`^(\{ *("|$)|[][}],?$|\[["\w ]+\]$|"\w+" *:|- |\w+:$)`)},
	}
)

// IsComment reports whether a line is a comment in one of the usual formats, or the frame of a PEM block. All of these
// are easy to guess, so they must never count as a secret.
func IsComment(line string) bool { return secretComment.MatchString(line) }

// OtherFormat returns the format that a line seems to have, if it doesn't look like a bare secret, or "".
func OtherFormat(line string) string {
	for _, format := range otherFormats {
		if format.looks.MatchString(line) {
			return format.name
		}
	}
	return ""
}

// unexpanded is narrower than [CheckLiteral], because a random secret may contain anything.
var unexpanded = regexp.MustCompile("^(\\$[A-Z_]+|\\$\\{.*\\}|\\$\\(.*\\)|`.* .*`|%[A-Z_]+%|\\{\\{.*\\}\\})$")

// IsUnexpanded reports whether a secret is a variable or a command that should have been replaced by its value.
func IsUnexpanded(secret string) bool { return unexpanded.MatchString(secret) }
