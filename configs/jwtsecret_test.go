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

func TestSecretFile_HandlesCommentsQuotesAndWhitespace(t *testing.T) {
	const binary = "#\x9c \r\xfe\x80\x81\x82\x83\x84\x85\x86\x87" + random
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
		{binary, "", []string{binary}},
		{"# binary\n\xff\xfe" + random, "", []string{"\xff\xfe" + random}},
		{"\ufeff" + random + "\r\n", "line 1: the secret has", []string{"\ufeff" + random, random}},
		{"# new\n'" + random + "' \n", "line 2: the secret has", []string{"'" + random + "' ", random}},
		{random + " # since July", "also accepts keys signed with the clean secret", []string{random + " # since July", random}},
		{random + "\n " + random, "line 2", []string{random, " " + random}},
		{"abc " + header, "too short without", []string{"abc " + header}},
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
		random + "\n" + wide[2:]:             "mixes UTF-8 and UTF-16",
		wide[2:]:                             "UTF-16 without a byte order mark",
		"\xff\xfe\x00\x00" + strings.Repeat("a\x00\x00\x00", 40): "UTF-32",
		"\xff\xfe" + random:          "the rest looks binary",
		"\xfe\xff" + random + "\n":   "the rest looks binary",
		random + "\x1a":              "Ctrl-Z",
		strings.Repeat(random, 2000): "larger than 64 KiB",
	} {
		refuse(t, secretFile(t, text), want)
	}
}

func TestSecretFile_ReadsEveryTextEncoding(t *testing.T) {
	for name, text := range testkit.SavedForms(header + "\n" + random + "\n") {
		s, err := Load(secretFile(t, text))
		if err != nil {
			t.Fatalf("file saved as %s: %v", name, err)
		}

		secrets := secretTexts(s)
		isGuessable := func(secret string) bool { return !strings.Contains(strings.ReplaceAll(secret, "\x00", ""), random) }
		if !slices.Contains(secrets, random) || slices.ContainsFunc(secrets, isGuessable) {
			t.Errorf("file saved as %s: got secrets %q, want the real secret and no guessable ones", name, secrets)
		}
	}
	notepad := testkit.SavedForms(random)["UTF-16LE"]
	if got := secretTexts(accept(t, secretFile(t, notepad), "UTF-8")); !slices.Equal(got, []string{notepad, random}) {
		t.Errorf("UTF-16 file: got secrets %q, want the raw bytes (used for signing), then the decoded secret", got)
	}
}

func TestSecretVariable_HandlesQuotesAndComments(t *testing.T) {
	const quoted = `"` + random + `"`
	if got := secretTexts(accept(t, environ("GATEWAY_JWT_SECRET", quoted+"\r"), "has quotes")); !slices.Equal(got, []string{quoted, random}) {
		t.Errorf("quoted variable: got secrets %q, want the quoted form, then the unquoted one", got)
	}
	accept(t, environ("GATEWAY_JWT_SECRET", "#"+random), "")
	accept(t, environ("GATEWAY_JWT_SECRET", `""`, "GATEWAY_JWT_SECRET_FILE", file(t, "secret", random)), "")
	refuse(t, environ("GATEWAY_JWT_SECRET", " "+header), "GATEWAY_JWT_SECRET: missing")
}
