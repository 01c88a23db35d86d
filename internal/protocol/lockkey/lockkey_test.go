package lockkey

import (
	"strings"
	"testing"
)

func TestKeysAndPrefixes(t *testing.T) {
	for _, c := range []struct {
		text              string
		isValid, isPrefix bool
	}{
		{text: "A-z.0_9:b", isValid: true, isPrefix: true},
		{text: "...", isValid: true, isPrefix: true},
		{text: strings.Repeat("k", MaxLength), isValid: true, isPrefix: true},
		{text: "", isPrefix: true},
		{text: ".", isPrefix: true},
		{text: "..", isPrefix: true},
		{text: strings.Repeat("k", MaxLength+1)},
		{text: "a/b"},
		{text: "a@b"},
		{text: "a\n"},
		{text: "café"},
	} {
		if isValid, isPrefix := IsValid(c.text), IsPrefix(c.text); isValid != c.isValid || isPrefix != c.isPrefix {
			t.Errorf("%q: got IsValid %t and IsPrefix %t, want %t and %t", c.text, isValid, isPrefix, c.isValid, c.isPrefix)
		}
	}
}
