package requestid

import (
	"slices"
	"strings"
	"unicode"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// compactIDs extracts ids from a link or from compact text. Use them only for searching: Redact must not keep them,
// because an unlabeled one may be a secret.
func compactIDs(text string) []string {
	isLink := strings.Contains(text, "://") && !strings.ContainsAny(text, " \t\n")
	if isLink || isCompact(text) {
		return idsWithin(spaceOut(text))
	}
	return nil
}

// isCompact reports whether text separates its words without spaces, like compact JSON, XML, a query string or Chinese.
func isCompact(text string) bool {
	if !hasSeparator(text) || strings.ContainsAny(text, " \t\n") { // return early, because a search calls this for every event
		return false
	}

	isQuery := strings.HasPrefix(text, "?")
	return isQuery || hasSeparator(TrimPunctuation(spelling.Plain(text)))
}

func hasSeparator(text string) bool {
	for _, r := range text {
		if r == '"' || separatesWords(r) {
			return true
		}
	}
	return false
}

// separatesWords reports whether r is likely to end an id. It excludes , ; # and =, which a bare id may contain.
func separatesWords(r rune) bool {
	return r > unicode.MaxASCII || r == '<' || r == '>' || r == '?' || r == '&'
}

// spaceOut puts spaces between the words of compact text. It keeps quotes and commas, which can join a label to its value.
func spaceOut(text string) string {
	spaced := strings.Map(func(r rune) rune {
		if separatesWords(r) || r == ';' || r == '#' {
			return ' '
		}
		return r
	}, spelling.Plain(text))

	return strings.ReplaceAll(spaced, ",", ", ") + " " // idsWithin looks for UUIDs only in text with a space
}

// keepLabeled returns the ids that directly follow a label in compact text. It needs the original text, because spaceOut
// can put an unrelated value after a label, as in "request_id=&sig=SECRET".
func keepLabeled(ids []string, text string) []string {
	values := appendLabeledUUIDs(nil, text)
	for _, match := range labeled.FindAllStringSubmatch(text, -1) {
		values = append(values, strings.ToLower(match[1])) // may run to the end of text
	}

	return slices.DeleteFunc(ids, func(id string) bool {
		lower := strings.ToLower(id)
		return !slices.ContainsFunc(values, func(value string) bool { return strings.HasPrefix(value, lower) })
	})
}
