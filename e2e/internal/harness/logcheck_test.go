package harness

import "testing"

func TestTraffic_FindsSecrets(t *testing.T) {
	tr := &traffic{}
	tr.addSecret("header.claims.signature-of-both")
	tr.addToken("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")
	for text, want := range map[string]bool{
		"a credential header.claims.signature-of-both":       true,
		"its signature: signature-of-both":                   true,
		"the rest: header.claims":                            false,
		"a lock token 0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22":  true,
		"in upper case 0B8A9F0E-6F1D-4B3F-8F0C-2F4F4A1C9D22": true,
		"without dashes 0b8a9f0e6f1d4b3f8f0c2f4f4a1c9d22":    true,
		"a request id 0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d23":  false,
	} {
		if found := tr.findSecret(text) != ""; found != want {
			t.Errorf("findSecret(%q): found a secret = %v, want %v", text, found, want)
		}
	}
}
