package safecsv

import (
	"strings"
	"testing"
)

func TestWriter_EscapesFormulasAndControlCharacters(t *testing.T) {
	for cell, want := range map[string]string{
		"user-7@a.test":  "user-7@a.test",
		"=1+1":           "'=1+1",
		"+1":             "'+1",
		"-1":             "'-1",
		"@SUM(A1)":       "'@SUM(A1)",
		"＝1":             "'＝1",
		" =1":            `" '=1"`, //nolint:gocritic // the leading space is intentional
		"山田\u3000商店":     "山田\u3000商店",
		"\u200d\u3000=1": "\u200d\u3000'=1",
		"a;=1":           "a;'=1",
		`a;"=1`:          `"a;""'=1"`,
		"a,b":            `"a,b"`,
		"\t=1\n\x1b[2J":  "?=1??[2J",
	} {
		var out strings.Builder
		w := NewWriter(&out)
		w.Write(cell, "7")
		if err := w.Flush(); err != nil || out.String() != want+",7\n" {
			t.Errorf("%q: got %q, %v; want %q", cell, out.String(), err, want)
		}
	}
}
