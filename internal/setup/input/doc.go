// Package input parses human-written input and tolerates common mistakes. It handles the text encodings that editors
// use, quotes and comments left over from env files, durations, and misspelled words.
package input
