package issuedkey

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

func TestFormOf_DistinguishesTokensFromKeysWithDots(t *testing.T) {
	token := func(header string) string {
		return base64.RawURLEncoding.EncodeToString([]byte(header)) + ".e30.c2lnbmF0dXJl"
	}
	for credential, want := range map[string]Form{
		token(`{"alg":"HS256"}`):            Token,
		"sk-" + token(`{"alg":"HS256"}`):    Token,
		"ak-" + token("\n {\t\"alg\": 1} "): Token,
		token("{not JSON}"):                 Adoptable,
		"SG.0123456789.abcdefghij":          Adoptable,
		"sk-0123456789abc":                  Adoptable,
		"eyJ0123456789abc":                  Adoptable,
		"0123456789abcde":                   TooShort,
		strings.Repeat("a", MaxAdopted+1):   TooLong,
		New(AnonPrefix):                     Issued,
		"sk-lockgw_cut":                     Issued,
	} {
		if got := FormOf([]byte(credential)); got != want {
			t.Errorf("the form of %.60q is %d, want %d", credential, got, want)
		}
	}
}

func TestParseHash_ReadsHexAndBase64(t *testing.T) {
	hash := Hash{0xfb, 0xff, 0xfe, 31: 1} // encodes to base64 with both + and / (or - and _)
	texts := []string{fmt.Sprintf("%x", hash), fmt.Sprintf("%X", hash), fmt.Sprintf(`\x%x`, hash)}
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.RawStdEncoding, base64.URLEncoding, base64.RawURLEncoding} {
		texts = append(texts, encoding.EncodeToString(hash[:]))
	}

	for _, text := range texts {
		if got, err := ParseHash(text); got != hash || err != nil {
			t.Errorf("%s was read as %x, %v; want %x", text, got, err, hash)
		}
	}
	for _, text := range []string{"", texts[0][:40], texts[0] + texts[0], texts[0][1:], fmt.Sprintf("%x", HashOf(nil))} {
		if _, err := ParseHash(text); err == nil {
			t.Errorf("%q was read as a hash, want an error", text)
		}
	}
}
