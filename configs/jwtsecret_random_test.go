package configs

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"

	"github.com/project-locks/gateway/auth"
)

// inQuotes matches the only random secrets that are refused. None of openssl's alphabets has a quote.
var inQuotes = regexp.MustCompile(`^("[^"]+"|'[^']+')(#.*)?$`)

// A refused secret stops a gateway from starting, and replacing the secret invalidates every key.
func TestSecret_AcceptsEveryRandomSecret(t *testing.T) {
	const (
		digits  = "0123456789"
		lower   = "abcdefghijklmnopqrstuvwxyz"
		upper   = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
		symbols = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"
		samples = 200 // for each alphabet and pair of ends
	)

	// Few random secrets begin and end like a path, a variable or a comment, so the test also forces those ends.
	type ends struct{ start, end string }
	withSymbols := []ends{
		{start: "/"}, {start: "./"}, {start: "~/"}, {start: `c:\`}, {start: "ab://"}, {start: "#"}, {start: ";"}, {start: `""#`}, {start: "$"},
		{"${", "}"}, {"$(", ")"}, {"{{", "}}"}, {"%", "%"}, {"`", "`"}, {"/*", "*/"},
	}

	for _, generator := range []struct {
		name, alphabet string
		forced         []ends
	}{
		{name: "hex", alphabet: digits + "abcdef", forced: []ends{{start: "30"}}},
		{name: "base32", alphabet: upper + "234567", forced: []ends{{end: "===="}}},
		{name: "base64", alphabet: upper + lower + digits + "+/", forced: []ends{
			{start: "/"}, {start: "//"}, {start: "abc/"}, {start: "/etc/"}, {start: "/key/"}, {start: "MI"}, {start: "eyJ"}, {"/", "="},
		}},
		{name: "base64url", alphabet: upper + lower + digits + "-_", forced: []ends{{start: "--"}, {start: "eyJ"}}},
		{name: "crypt", alphabet: upper + lower + digits + "./", forced: []ends{{start: "/"}, {start: "./"}, {start: "../"}}},
		{name: "Django", alphabet: lower + digits + "!@#$%^&*(-_=+)", forced: []ends{{start: "#"}, {start: "$"}, {start: "--"}, {"$(", ")"}}},
		{name: "eight symbols", alphabet: upper + lower + digits + "!@#$%^&*", forced: []ends{{start: "#"}, {start: "$"}, {"%", "%"}}},
		{name: "capitals and eight symbols", alphabet: upper + "!@#$%^&*", forced: []ends{{start: "$"}, {"%", "%"}}},
		{name: "printable ASCII", alphabet: upper + lower + digits + symbols, forced: withSymbols},
		{name: "printable ASCII without capitals", alphabet: lower + digits + symbols, forced: withSymbols},
	} {
		t.Run(generator.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 2))
			for _, forced := range append([]ends{{}}, generator.forced...) {
				for i := range samples {
					length := auth.MinSecretBytes * (1 + i%2)
					middle := make([]byte, length-len(forced.start)-len(forced.end))
					for j := range middle {
						middle[j] = generator.alphabet[random.IntN(len(generator.alphabet))]
					}
					if secret := forced.start + string(middle) + forced.end; !inQuotes.MatchString(secret) {
						wantSignsKeys(t, secret)
					}
				}
			}
		})
	}
}

// wantSignsKeys checks that secret is used as written, both in GATEWAY_JWT_SECRET and as the secret file's only line.
func wantSignsKeys(t *testing.T, secret string) {
	t.Helper()
	s, err := Load(map[string]string{"GATEWAY_JWT_SECRET": secret})
	if got := secretTexts(s); err != nil || slices.Index(got, secret) != 0 {
		t.Fatalf("%q in the variable: got secrets %q and error %v, want it accepted", secret, got, err)
	}

	inFile, err := new(validator).parseSecretFile([]byte(secret+"\n"), nil)
	if got := textsOf(inFile); err != nil || slices.Index(got, secret) != 0 {
		t.Fatalf("%q in a file: got secrets %q and error %v, want it accepted", secret, got, err)
	}
	if isGuessable(secret) {
		t.Fatalf("%q counts as guessable, want it accepted as one of several secrets", secret)
	}
}
