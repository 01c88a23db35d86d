package input

import (
	"errors"
	"regexp"
	"strings"
	"unicode"
)

var (
	quoted  = regexp.MustCompile(`^(?:"([^"]*)"|'([^']*)'|“([^”]*)”|‘([^’]*)’)(?:\s*#.*)?$`)
	comment = regexp.MustCompile(`(^#\s|\s#).*`)

	variable   = regexp.MustCompile("\\$\\{\\w.*\\}|\\$\\(\\w.*\\)|^`.+`$" + `|(^|[/:=@,_-])\$[A-Z][A-Z0-9_]+($|[/:@,.&-])|%[A-Z_]{3,}%`)
	home       = regexp.MustCompile(`(^|://)~[/\\]`)
	strayQuote = regexp.MustCompile(`(^|://)["'“‘]|["'”’]$`)
)

// Clean strips surrounding quotes and a trailing comment from a setting's value, then applies [Trim]. This is needed
// because Docker passes values from env files through verbatim.
func Clean(value string) string {
	if parts := quoted.FindStringSubmatch(Trim(value)); parts != nil {
		return Trim(strings.Join(parts[1:], ""))
	}
	return Trim(comment.ReplaceAllString(value, ""))
}

// Trim removes white space and invisible characters, such as a byte order mark, from both ends.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

// CheckLiteral returns an error if value appears to contain unexpanded shell syntax. Pass the value through [Clean]
// first. The check is a heuristic and may flag a legitimate password. The error doesn't include the value.
func CheckLiteral(value string) error {
	switch {
	case variable.MatchString(value):
		return errors.New("has a variable or command that was not expanded; write out its value")
	case home.MatchString(value):
		return errors.New("has a ~ that was not expanded; write out the whole path")
	case strayQuote.MatchString(value):
		return errors.New("has a stray quote; remove it")
	}
	return nil
}
