package spelling

import (
	"slices"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

func TestIsPrint_AcceptsSpacesAndJoinersButNotControls(t *testing.T) {
	for _, c := range "a山 \u00a0\u2009\u3000\u200c\u200d\u180e\ufe0f" {
		if !IsPrint(c) {
			t.Errorf("%U isn't printable, want it to be", c)
		}
	}
	for _, c := range "\x00\t\n\x1b\u0085\u009b\u00ad\u200b\u2028\u2029\u202e\u2066\ufeff\U000e0041" {
		if IsPrint(c) {
			t.Errorf("%U is printable, want it not to be", c)
		}
	}
}

func TestFold_MatchesOnlySpellingsOfTheSameName(t *testing.T) {
	names := [][]string{
		{"acme", "ACME", "acme\u200d", "ac\u200cme", "acme\ufe0f", "acme\u3164", "\u034facme", "acme\u2800", "acme \u200d"},
		{"ac me", "ac\u3000me", "ac\u00a0me", "ac  me", "ac \u200d me"},
		{"caf\u00e9", "cafe\u0301", "CAFE\u0301", "cafe\u200d\u0301"},
		{"cafe"},
		{"\u30ac", "\u30ab\u3099"},
		{"\u30ab"},
		{"", " ", "\u3164", "\u200d"},
	}

	first := map[string]string{}
	for _, spellings := range names {
		want := Fold(spellings[0])
		if other, isTaken := first[want]; isTaken {
			t.Errorf("%+q and %+q count as one name, want two", other, spellings[0])
		}
		first[want] = spellings[0]

		for _, name := range spellings {
			if got := Fold(name); got != want {
				t.Errorf("Fold(%+q) = %+q, want %+q", name, got, want)
			}
		}
	}
}

// The registry looks up names by their folded form, so all spellings that match in 0.6.0 must fold to the same string.
func TestFold_IgnoresTheCaseAndEncodingOfEveryLetter(t *testing.T) {
	for c := range rune(0x20000) {
		if !unicode.IsLetter(c) {
			continue
		}

		name := string(c)
		for _, other := range []string{strings.ToLower(strings.ToUpper(name)), norm.NFD.String(name)} {
			if other != name && Fold(other) != Fold(name) {
				t.Errorf("%+q and %+q count as two names, want one", name, other)
			}
		}
	}
}

func TestFind_PrefersTheClosestSpelling(t *testing.T) {
	const composed, decomposed = "Caf\u00e9", "Cafe\u0301"
	names := []string{composed, decomposed, "a b", "A b", "\u3164", ""}

	for text, want := range map[string][]string{
		composed: {composed}, decomposed: {decomposed}, "CAFE\u0301": {decomposed}, "caf\u00e9\u200d": {composed, decomposed},
		"a b": {"a b"}, "A B": {"a b", "A b"}, "\u3164": {"\u3164"}, "\u200d": nil, "": nil, "cafe": nil,
	} {
		if got := Find(names, text, func(name string) string { return name }); !slices.Equal(got, want) {
			t.Errorf("searching for %+q found %+q, want %+q", text, got, want)
		}
	}
}
