package policy

import (
	"strings"
	"testing"
)

func TestParse_WarnsAboutTypographicCharacters(t *testing.T) {
	const revoked = "projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:\n    revoked_keys:\n      - "
	const header = "response_headers:\n  "
	for text, want := range map[string]string{
		revoked + "worker\u20111":          "U+2011",
		revoked + "„worker-1“":             "U+201E",
		revoked + "worker-1\u00a0# leaked": "U+00A0",
		revoked + "“worker-1”":             "the key is still revoked",
		revoked + "!!str worker\u20111":    "",
		revoked + "「本番」〜1":                 "",
		revoked + "نرم\u200cافزار":         "",
		revoked + "büro-1":                 "",

		header + "Content-Security-Policy: default-src ‘self’": "U+2018",
		header + "Cache-Control: “no-store”":                   "U+201C",
		header + "Clear-Site-Data: “cookies”":                  "U+201C",
		header + "X-Privacy-Policy: We don’t track you":        "",
	} {
		policy, err := Parse("p", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(policy.Warnings(), "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("parsing %q: got warnings %q, want %q", text, got, want)
		}
	}
}
