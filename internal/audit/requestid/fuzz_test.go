package requestid

import (
	"strings"
	"testing"

	"github.com/google/uuid"
)

// FuzzForms checks that a search finds whatever id a client sent, and that the other spellings of a UUID find it too.
func FuzzForms(f *testing.F) {
	for _, seed := range []string{
		id, "{" + id + "}", "urn:uuid:" + id, strings.ReplaceAll(id, "-", ""), "Batch 7", `"a"`, "?a=1&request_id=2", "İ\xff",
		"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", strings.Repeat("é", maxSize),
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, sent string) {
		if recorded := Cut(sent); recorded != "" && (!Matches(sent, recorded) || !Matches(recorded, recorded)) {
			t.Errorf("searching for %q or %q: got no match, want the recorded id", sent, recorded)
		}
		if parsed, _ := uuid.Parse(sent); uuid.Validate(sent) == nil && !Matches(parsed.String(), sent) {
			t.Errorf("searching for %s: got no match, want the recorded id %q", parsed, sent)
		}
		if labeled := "X-Request-Id: " + id + "\n" + sent; !Matches(labeled, id) {
			t.Errorf("searching for %q: got no match, want the id on the first line", labeled)
		}
	})
}

// FuzzRedact surrounds a header that holds a secret with other text. Redact must drop the secret whatever that text is.
func FuzzRedact(f *testing.F) {
	for _, seed := range [][2]string{
		{"", "HTTP/1.1 409"}, {"> POST /locks/a/lease", "< X-Volcano-Request-Id: {id}"}, {"request_id=", "(status 503, request {id})"},
		{"X-Request-Id:", "token"}, {`{"holder":"a",`, `"next_page_token":"0123456789abcdef"}`}, {"?a=1&", "\u200b<id>{id}</id>"},
	} {
		f.Add(seed[0], seed[1])
	}

	f.Fuzz(func(t *testing.T, before, after string) {
		for header, secret := range map[string]string{"X-Volcano-Lock-Token: ": token, "Authorization: Bearer ": key} {
			pasted := strings.ReplaceAll(before+"\n"+header+secret+"\n"+after, "{id}", id)
			if got := Redact(pasted); strings.Contains(strings.ToLower(got), strings.ToLower(secret)) {
				t.Errorf("Redact(%q) = %q, want it without the secret", pasted, got)
			}
		}
	})
}
