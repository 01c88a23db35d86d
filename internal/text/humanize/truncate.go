package humanize

import "unicode/utf8"

// Truncate shortens text to at most limit bytes, cutting at a character boundary and adding an ellipsis. A truncated
// result is a copy, so the original can be garbage collected.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}

	const mark = "…"
	end := limit - len(mark)
	for earliest := end - (utf8.UTFMax - 1); end > earliest && !utf8.RuneStart(text[end]); {
		end--
	}
	return text[:end] + mark
}
