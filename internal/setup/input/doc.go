// Package input reads what people type or save, and tolerates the usual accidents. It handles text files in any
// encoding that editors use, settings with quotes or comments left over from an env file, durations, and misspelled words.
package input
