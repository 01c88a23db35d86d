package refpage

import "testing"

func TestWithParts_ReplacesOnlyTheGeneratedParts(t *testing.T) {
	const page = "before\n<!-- generated: a -->\nold\n<!-- end -->\nafter\n"

	const want = "before\n<!-- generated: a -->\n\n$1 new\n\n<!-- end -->\nafter\n"
	if got, err := withParts(page, map[string]string{"a": "$1 new\n"}); got != want || err != nil {
		t.Errorf("replacing part a: got %q, %v; want %q", got, err, want)
	}

	for _, parts := range []map[string]string{{}, {"a": "new", "b": "new"}} {
		if _, err := withParts(page, parts); err == nil {
			t.Errorf("inserting the parts %q into a page with only part a: got no error, want one", parts)
		}
	}
}

func TestTable_EscapesMarkdownAndFormatsCode(t *testing.T) {
	got := Table([][]string{{"A", "B"}, {Sentence("use --dry-run, GATEWAY_ADDR or X-Real-IP for <a|b>, 'c:*'"), ""}})

	const want = "| A | B |\n| --- | --- |\n| Use `--dry-run`, `GATEWAY_ADDR` or `X-Real-IP` for \\<a\\|b>, 'c:\\*'. | – |\n"
	if got != want {
		t.Errorf("Table returned\n%swant\n%s", got, want)
	}
}
