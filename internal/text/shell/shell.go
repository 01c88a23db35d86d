// Package shell quotes text for the commands that people paste into a terminal.
package shell

import (
	"regexp"
	"strings"
)

var plainWord = regexp.MustCompile(`^[\w./:@-]+$`)

// escaper escapes single quotes and backslashes by closing the quoted string, writing the escaped character and
// reopening the string. Backslashes need this because the fish shell interprets them even inside single quotes.
var escaper = strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`)

// Quote quotes text so that sh, bash, zsh and fish read it as a single word with no expansion.
func Quote(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + escaper.Replace(text) + "'"
}

// powerShellQuote matches the characters that end a single-quoted string, including typographic quotes.
var powerShellQuote = regexp.MustCompile(`['\x{2018}-\x{201b}]`)

// QuotePowerShell quotes text as a literal PowerShell string with no expansion.
func QuotePowerShell(text string) string {
	return "'" + powerShellQuote.ReplaceAllString(text, "$0$0") + "'"
}
