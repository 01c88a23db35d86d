// Package shell quotes text for the commands that people paste into a terminal.
package shell

import (
	"regexp"
	"strings"
)

var plainWord = regexp.MustCompile(`^[\w./:@-]+$`)

// escaper moves quotes and backslashes out of the single quotes. In fish, a backslash is special even within them.
var escaper = strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`)

// Quote returns a text in a form that sh, bash, zsh and fish read as one word, without expanding anything.
func Quote(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + escaper.Replace(text) + "'"
}

// powerShellQuote matches what ends a string in single quotes, which includes the typographic ones.
var powerShellQuote = regexp.MustCompile(`['\x{2018}-\x{201b}]`)

// QuotePowerShell returns a text as a PowerShell string in which nothing is expanded.
func QuotePowerShell(text string) string {
	return "'" + powerShellQuote.ReplaceAllString(text, "$0$0") + "'"
}
