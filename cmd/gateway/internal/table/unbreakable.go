package table

import (
	"regexp"
	"slices"
	"strings"
)

// This file detects commands and paths in messages so that they aren't split across lines. It relies on heuristics,
// because messages arrive as plain text from many packages and from other gateways. When in doubt, it keeps words
// together, which at worst breaks a line early.

const pathWord = `[^ :;,/\\]*[^ :;,/\\.]`

var (
	// shellWord matches a shell word, including any quoted spaces.
	shellWord = regexp.MustCompile(`^(?:\w'\w|\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^ ])*`)

	// spacedPath matches a path that contains spaces. A space counts as part of the path if a path separator or a file
	// extension follows within three words.
	spacedPath = regexp.MustCompile(`^[^ ]*[/\\]` + pathWord + `(?:(?: ` + pathWord + `){1,3}(?:[/\\.]` + pathWord + `)+)+[^ ]*`)

	// quotedValue matches a quoted path or a short quoted name. It doesn't match long quoted sentences, which are safe to wrap.
	quotedValue = regexp.MustCompile(`^\(?(?:"[^"]{0,40}"|'[^']{0,40}'|"[^" ]*[/\\][^"]*"|'[^' ]*[/\\][^']*')[^ ]*`)

	// assignment matches an environment variable assignment before a command.
	assignment = regexp.MustCompile(`^[A-Z_]+=[^ ]*[^ ,;.] `)
)

// proseWords lists English words that mark the end of a command embedded in a sentence.
var proseWords = strings.Fields("again against and because but can't doesn't for gets has if in instead is lists needs on or shows the to with")

// splitUnbreakable splits text at the spaces where a line break is allowed.
func splitUnbreakable(text string, commands []string) (pieces []string) {
	for text != "" {
		word, _, _ := strings.Cut(text, " ")
		length := max(len(word), len(spacedPath.FindString(text)), len(quotedValue.FindString(text)))
		if startsWithCommand(text, commands) {
			length = commandLength(text)
		}

		pieces = append(pieces, text[:length])
		text = strings.TrimPrefix(text[length:], " ")
	}
	return pieces
}

func startsWithCommand(text string, commands []string) bool {
	text = strings.TrimLeft(text, "(`")
	text = strings.TrimPrefix(text, assignment.FindString(text))

	return slices.ContainsFunc(commands, func(command string) bool {
		rest, ok := strings.CutPrefix(text, command)
		return ok && (rest == "" || strings.ContainsAny(rest[:1], " )`"+punctuation))
	})
}

const punctuation = ",;:.?"

// commandLength returns the length of the command at the start of text. The command extends to the end of the clause or
// up to the first word in proseWords.
func commandLength(text string) (length int) {
	previous := ""
	for start := 0; start < len(text); start = length + 1 {
		word := shellWord.FindString(text[start:])
		end := start + len(word)
		isBetweenFlags := strings.HasPrefix(previous, "-") && strings.HasPrefix(text[end:], " -")

		switch {
		case previous == "--" && !strings.HasPrefix(word, "COMMAND"): // another program's arguments may contain anything
			return len(text)
		case isBetweenFlags:
		case slices.Contains(proseWords, strings.TrimPrefix(word, "(")):
			return length
		case endsClause(word):
			return end
		}

		length = end
		previous = word
	}
	return length
}

// endsClause reports whether word ends with punctuation. A word like "." or ".." is an argument and doesn't count.
func endsClause(word string) bool {
	trimmed := strings.TrimRight(word, punctuation)
	return trimmed != word && trimmed != ""
}
