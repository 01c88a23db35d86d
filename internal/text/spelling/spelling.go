// Package spelling defines which characters a name may contain and when two spellings are the same name.
package spelling

import (
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// IsPrint is like [unicode.IsPrint] but also accepts non-ASCII spaces and the invisible characters that some scripts
// need within words. Terminals don't treat any of these as control characters.
func IsPrint(c rune) bool { return unicode.IsGraphic(c) || isJoiner(c) }

// Printable replaces each character that [IsPrint] rejects with a question mark.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if IsPrint(r) {
			return r
		}
		return '?'
	}, text)
}

// Unprintable describes the first character in text that [IsPrint] rejects, like "the invisible character U+00AD". It
// returns "" if there is none.
func Unprintable(text string) string {
	for _, c := range text {
		switch {
		case IsPrint(c):
		case unicode.In(c, unicode.Cc, unicode.Cf, unicode.Z):
			return fmt.Sprintf("the invisible character %U", c)
		default: // a new emoji or a private-use character
			return fmt.Sprintf("the character %U (unknown in Unicode %s)", c, unicode.Version)
		}
	}
	return ""
}

// isJoiner reports whether a character only changes how its neighbors are joined, as in Persian, Sinhala or Mongolian.
func isJoiner(c rune) bool {
	const nonJoiner, joiner, vowelSeparator = '\u200c', '\u200d', '\u180e'
	return c == nonJoiner || c == joiner || c == vowelSeparator
}

// IsBlank reports whether c is a space or an invisible character.
func IsBlank(c rune) bool { return isSpace(c) || isInvisible(c) }

func isSpace(c rune) bool {
	const brailleBlank = '\u2800'
	return unicode.IsSpace(c) || c == brailleBlank
}

func isInvisible(c rune) bool {
	return c > unicode.MaxASCII && unicode.In(c, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// Fold normalizes name so that all of its spellings compare equal. It ignores case, how accents are encoded, the kind
// and number of spaces between words, and invisible characters. A blank name folds to "".
func Fold(name string) string {
	visible := strings.Map(func(c rune) rune {
		if isInvisible(c) {
			return -1
		}
		return c
	}, name)
	spaced := strings.Join(strings.FieldsFunc(visible, isSpace), " ")

	// Some accented letters have no precomposed uppercase form, so decompose them before changing case.
	return strings.ToLower(norm.NFC.String(strings.ToUpper(norm.NFD.String(spaced))))
}

// DiffersOnlyInCase reports whether two names are equal ignoring case. In 0.6.0, this was the only check for duplicate
// names. A registry can therefore hold several names that [Fold] treats as equal, but never two that differ only in
// case.
func DiffersOnlyInCase(a, b string) bool {
	return strings.ToLower(strings.ToUpper(a)) == strings.ToLower(strings.ToUpper(b)) //nolint:staticcheck // EqualFold tells the Turkish i's apart
}

// Find returns the items whose names best match text. It tries an exact match first, then a case-insensitive match, and
// finally a match under [Fold].
func Find[T any](items []T, text string, nameOf func(T) string) (found []T) {
	folded := Fold(text)
	for _, matches := range []func(name string) bool{
		func(name string) bool { return name == text },
		func(name string) bool { return DiffersOnlyInCase(name, text) },
		func(name string) bool { return folded != "" && Fold(name) == folded },
	} {
		for _, item := range items {
			if name := nameOf(item); name != "" && matches(name) {
				found = append(found, item)
			}
		}
		if len(found) > 0 {
			break
		}
	}
	return found
}
