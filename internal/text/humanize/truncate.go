package humanize

import "unicode/utf8"

// Truncate returns a text in at most limit bytes. It cuts a longer one between two characters, and marks the cut. That
// makes a copy, so the long text can be freed.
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
