package auth

import (
	"strings"
	"testing"
	"unicode"
)

func TestFold_AgreesWithEqualFold(t *testing.T) {
	const last = 0x1ffff // no higher code point has case variants
	for r := rune(0); r <= last; r++ {
		name, next := "x"+string(r), "x"+string(unicode.SimpleFold(r))
		if fold(name) != fold(next) {
			t.Fatalf("fold(%q) != fold(%q)", name, next)
		}
		if !strings.EqualFold(fold(name), name) {
			t.Fatalf("fold(%q) = %q, a different name", name, fold(name))
		}
	}
}
