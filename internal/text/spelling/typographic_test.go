package spelling

import "testing"

func TestPlain_UndoesTypography(t *testing.T) {
	for _, row := range []struct{ name, text, wantPlain, wantFirst string }{
		{name: "no-break hyphen", text: "ci\u20111", wantPlain: "ci-1", wantFirst: "a typographic dash (U+2011)"},
		{name: "curly quotes", text: "‘ci’", wantPlain: `"ci"`, wantFirst: "a typographic quote (U+2018)"},
		{name: "no-break space", text: "ci\u00a01", wantPlain: "ci 1", wantFirst: "a special space (U+00A0)"},
		{name: "zero-width space", text: "ci\u200b", wantPlain: "ci", wantFirst: "an invisible character (U+200B)"},
		{name: "joiners in ASCII text", text: "ci\u200d\u200d1", wantPlain: "ci1", wantFirst: "an invisible character (U+200D)"},
		{name: "no-break hyphen in Japanese", text: "本番\u20111", wantPlain: "本番-1", wantFirst: "a typographic dash (U+2011)"},
	} {
		t.Run(row.name, func(t *testing.T) {
			if plain, first := Plain(row.text), Typographic(row.text); plain != row.wantPlain || first != row.wantFirst {
				t.Errorf("reading %+q: got %+q and %q, want %+q and %q", row.text, plain, first, row.wantPlain, row.wantFirst)
			}
		})
	}
}

func TestPlain_KeepsOtherScripts(t *testing.T) {
	for script, text := range map[string]string{
		"German":     "büro-1",
		"Japanese":   "「本番」〜1",
		"full width": "｢本番｣－１",
		"Persian":    "نرم\u200cافزار",
		"Hebrew":     "תל\u05beאביב",
		"emoji":      "❤\ufe0f\u200d🔥",
	} {
		t.Run(script, func(t *testing.T) {
			if plain, first := Plain(text), Typographic(text); plain != text || first != "" {
				t.Errorf("reading %+q: got %+q and %q, want no change and no description", text, plain, first)
			}
		})
	}
}
