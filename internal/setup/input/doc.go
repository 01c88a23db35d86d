// Package input reads what people type or save as they meant it: text files in any encoding that
// editors use, settings with the leftovers of an env file, durations, and misspelled words.
package input
