package configs

import (
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

const (
	random = "Zm9yIHRlc3RzIG9ubHkgMDEyMzQ1Njc4OQ+/"
	header = "# Managed by the deploy tool, do not edit"
)

func secretFile(t *testing.T, text string) map[string]string {
	t.Helper()
	return map[string]string{"GATEWAY_JWT_SECRET_FILE": file(t, "secret", text)}
}

func TestSecretFile_SkipsCommentsAndTrimsLines(t *testing.T) {
	for _, test := range []struct {
		text, warning string
		want          []string
	}{
		{header + "\n" + random, "", []string{random}},
		{"\ufeff  " + header + "\r\n" + random, "", []string{random}},
		{"// Managed by the deploy tool, do not edit\n" + random, "", []string{random}},
		{"#" + random + "\n" + random, "line 1: this is a comment, so it isn't used as a secret", []string{random}},
		{"# M\xfcller\n" + strings.Repeat(" ", 40) + "\n" + random, "", []string{random}},
		{"#" + random + "\n", "", []string{"#" + random}},
		{"//" + random + "\n" + random, "", []string{"//" + random, random}},
		{strings.Repeat("-", 40) + "\n" + random, "", []string{random}},
		{"/* Managed by the deploy tool, do not edit */\n" + random, "", []string{random}},
		{"JWT_SECRET=" + random, "looks like an assignment", []string{"JWT_SECRET=" + random}},
		{"\ufeff" + random + "\r\n", "", []string{random}},
		{random + "\u00a0\n\t" + random + " ", "", []string{random}},
		{"pass phrase with spaces, äöü and a#mark", "", []string{"pass phrase with spaces, äöü and a#mark"}},
	} {
		if got := secretTexts(accept(t, secretFile(t, test.text), test.warning)); !slices.Equal(got, test.want) {
			t.Errorf("file %q: got secrets %q, want %q", test.text, got, test.want)
		}
	}
}

func TestSecretFile_ErrorsExplainTheCause(t *testing.T) {
	wide := testkit.SavedForms(random + "\n")["UTF-16LE"]
	for text, want := range map[string]string{
		header:                               "only comments",
		header + " (M\xfcller)":              "only comments",
		strings.ReplaceAll(header, " ", "-"): "only comments",
		strings.Repeat("#", 40):              "only comments",
		`"" ` + header:                       "line 1: the secret is empty",
		"${SECRET}":                          "not expanded",
		random + "\n" + wide[2:]:             "line 2: the secret isn't text (byte 0x00",
		wide[2:]:                             "UTF-16",
		wide + "\nnew" + random + "\n":       "mixes UTF-8 and UTF-16",
		"\xff\xfe\x00\x00" + strings.Repeat("a\x00\x00\x00", 40): "UTF-32",
		"\xff\xfe" + random:           "mixes UTF-8 and UTF-16",
		"\x9c\x80" + random:           "line 1: the secret isn't text (byte 0x9C",
		"# binary\n\xff\xfe" + random: "line 2: the secret isn't text",
		random + "\x1a":               "control character U+001A",
		"# new\n'" + random + "' \n":  "line 2: the secret is in quotes",
		"“" + random + "”":            "in quotes",
		random + " # since July":      "line 1: a comment follows the secret",
		"\ufeff" + random[:30]:        "only 30 bytes",
		strings.Repeat(random, 2000):  "larger than 64 KiB",
	} {
		refuse(t, secretFile(t, text), want)
	}
}

func TestSecretFile_GivesTheSameSecretsInEveryTextEncoding(t *testing.T) {
	for text, want := range map[string][]string{
		random:                       {random},
		random + "\n":                {random},
		header + "\n" + random + "ü": {random + "ü"},
		header + "\n" + random + "\n\n" + random + "u": {random, random + "u"},
	} {
		for name, saved := range testkit.SavedForms(text) {
			if got := secretTexts(accept(t, secretFile(t, saved), "")); !slices.Equal(got, want) {
				t.Errorf("%q saved as %s: got secrets %q, want %q", text, name, got, want)
			}
		}
	}
}

func TestSecretVariable_MustBeOnlyTheSecret(t *testing.T) {
	if got := secretTexts(accept(t, environ("GATEWAY_JWT_SECRET", random+"\r"), "")); !slices.Equal(got, []string{random}) {
		t.Errorf("variable from a file with CRLF: got secrets %q, want only %q", got, random)
	}
	for _, padded := range []string{random + " ", "\t" + random, "\ufeff" + random} {
		refuse(t, environ("GATEWAY_JWT_SECRET", padded), "spaces or invisible characters around it")
	}
	refuse(t, environ("GATEWAY_JWT_SECRET", `"`+random+`"`), "in quotes")
	refuse(t, environ("GATEWAY_JWT_SECRET", random+" # since July"), "a comment follows")
	refuse(t, environ("GATEWAY_JWT_SECRET", random+"\x9c"), "isn't text")

	accept(t, environ("GATEWAY_JWT_SECRET", "#"+random), "")
	accept(t, environ("GATEWAY_JWT_SECRET", `""`, "GATEWAY_JWT_SECRET_FILE", file(t, "secret", random)), "")
	refuse(t, environ("GATEWAY_JWT_SECRET", " "+header), "GATEWAY_JWT_SECRET: missing")
}
