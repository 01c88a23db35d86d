package policy

import (
	"strings"
	"testing"
)

func TestParse_NamesPastedCharacterInErrors(t *testing.T) {
	const invisible = "has an invisible character (U+200B)"
	for _, row := range []struct{ name, text, want string }{
		{name: "blank line", text: "routes: {}\n\u200b\ndefault: {}\n", want: "p:2: invalid YAML: the line " + invisible},
		{name: "after a brace", text: "routes:\n  /admin: {auth: deny}\u200b\n", want: "p:2: invalid YAML: the line " + invisible},
		{name: "after a route's colon", text: "routes:\n  /admin:\u200b\n    auth: deny\n", want: "p:2: invalid YAML: the line " + invisible},
		{name: "before a value", text: "default:\n  max_leases:\u200b 1\n", want: invisible},
		{name: "field name", text: "default:\n  max_leases\u200b: 1\n", want: invisible},
		{name: "indentation", text: "default:\n\u2003\u2003max_leases: 1\n", want: "has a special space (U+2003)"},
		{name: "list item", text: "blocked_ips:\n  - 10.0.0.1\n  – 10.0.0.2\n", want: "p:3: invalid YAML: the line begins with a typographic dash"},
		{name: "project id", text: "projects:\n  6f1c1a52\u20118a53-4c2b-9a0e-0d3d6d0f4a11: {}\n", want: "has a typographic dash (U+2011)"},
		{name: "typographic comment after another mistake", text: "default: {max_leases: *} # don’t – yet\n", want: "begins with * needs quotes"},
		{name: "special space in a comment", text: "default: {max_leases: *} # tous\u202f!\n", want: "begins with * needs quotes"},
		{name: "special space in quotes", text: "default: {name: \"a\u202f!\"}}\n", want: "did not find expected key"},
		{name: "special space between words", text: "default: 山田\u3000太郎\n", want: "must be a mapping"},
		{name: "special space before a comment", text: "default: {max_leases: 1}\u202f# a\n", want: "has a special space (U+202F)"},
	} {
		t.Run(row.name, func(t *testing.T) {
			if _, err := Parse("p", []byte(row.text)); err == nil || !strings.Contains(err.Error(), row.want) {
				t.Errorf("parsing %+q: got error %v, want %q", row.text, err, row.want)
			}
		})
	}
}
