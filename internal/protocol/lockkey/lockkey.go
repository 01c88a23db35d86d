// Package lockkey defines which strings can name a lock.
package lockkey

import "strings"

// MaxLength is the maximum length of a key, in characters.
const MaxLength = 128

// IsValid reports whether key can name a lock. The keys "." and ".." can't, because clients remove them from URLs.
func IsValid(key string) bool { return IsPrefix(key) && key != "" && key != "." && key != ".." }

// IsPrefix reports whether some valid key begins with text.
func IsPrefix(text string) bool {
	return len(text) <= MaxLength && !strings.ContainsFunc(text, isForbidden)
}

func isForbidden(r rune) bool {
	lower := r | 0x20 // lowercases ASCII letters
	isLetter := 'a' <= lower && lower <= 'z'
	isDigit := '0' <= r && r <= '9'
	return !isLetter && !isDigit && !strings.ContainsRune("._:-", r)
}
