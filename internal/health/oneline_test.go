package health

import "testing"

func TestOneLine(t *testing.T) {
	for text, want := range map[string]string{
		"":                   "",
		"connection refused": "connection refused",
		"failed to connect:\n\ta: refused\n\ta: refused\n\tb: timeout\n": "failed to connect: a: refused; b: timeout",
		"line 3: unknown field.\r\n\r\nline 7: not a number":             "line 3: unknown field. line 7: not a number",
	} {
		if got := OneLine(text); got != want {
			t.Errorf("OneLine(%q) = %q, want %q", text, got, want)
		}
	}
}
