package configs

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/credential/badsecret"
)

func TestSecret_ReportsProblemForPublicKey(t *testing.T) {
	key := ed25519.NewKeyFromSeed([]byte(random[:ed25519.SeedSize]))
	publicDER, _ := x509.MarshalPKIXPublicKey(key.Public())
	privateDER, _ := x509.MarshalPKCS8PrivateKey(key)
	public := base64.StdEncoding.EncodeToString(publicDER)
	private := base64.StdEncoding.EncodeToString(privateDER)

	pem := func(kind, body string) string {
		return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n"
	}
	const jwk = `{"kty": "OKP", "crv": "Ed25519", "x": "` + random + `"}`

	for text, want := range map[string]int{
		jwk:                              1,
		`'{"keys":[` + jwk + `]}'`:       1,
		strconv.Quote(jwk):               1,
		strings.ReplaceAll(jwk, `"`, ""): 1,
		base64.StdEncoding.EncodeToString([]byte(jwk)): 1,

		public: 1,
		random + "\n" + pem("PUBLIC KEY", public):                  1,
		pem("CERTIFICATE", random):                                 1,
		pem("PRIVATE KEY", private) + pem("PUBLIC KEY", public):    1, // each line is read as a separate secret
		`{"key":` + strconv.Quote(pem("PUBLIC KEY", public)) + "}": 1,

		pem("PRIVATE KEY", private):                                 0,
		strings.Replace(jwk, "{", `{"d":"`+random+`",`, 1):          0,
		`{"keys":[` + jwk + `,{"kty":"oct","k":"` + random + `"}]}`: 0,
	} {
		environs := []map[string]string{secretFile(t, text)}
		if !strings.Contains(text, "\n") {
			environs = append(environs, environ("GATEWAY_JWT_SECRET", text))
		}

		for _, variables := range environs {
			s, err := Load(variables)
			if problems, _ := badsecret.Problems(s.Warnings); err != nil || len(problems) != want {
				t.Errorf("%q in %v: got problems %v and error %v, want %d problems", text, variables, problems, err, want)
			}
		}
	}

	refuse(t, secretFile(t, pem("PUBLIC KEY", public+"\nIDAQAB")), "an issuer's jwks_file")
}

func TestSecret_RecognizesPublicKeyThatLooksLikeComment(t *testing.T) {
	const pem = `-----BEGIN PUBLIC KEY-----\n` + random + `\n-----END PUBLIC KEY-----`

	refuse(t, environ("GATEWAY_JWT_SECRET", pem), badsecret.PublicKeyAdvice)
	refuse(t, environ("GATEWAY_JWT_SECRET", strings.ReplaceAll(pem, `\n`, "\n")), badsecret.PublicKeyAdvice)
	refuse(t, secretFile(t, pem), badsecret.PublicKeyAdvice)

	accept(t, environ("GATEWAY_JWT_SECRET", pem, "GATEWAY_JWKS_URL", "http://127.0.0.1/jwks.json"), badsecret.PublicKeyAdvice)
	accept(t, secretFile(t, random+"\n"+pem), badsecret.PublicKeyAdvice)
}

func TestSecret_WarnsIfValueLooksLikePath(t *testing.T) {
	accept(t, environ("GATEWAY_JWT_SECRET", "/run/secrets/gateway-jwt-secret.txt"), "looks like a path")
	accept(t, secretFile(t, "vault:secret/data/production/gateway#jwt"), "line 1: this looks like a path")
}

func TestFollowKeys_KeepsOldSecretWhenNewOneIsAppendedToSameLine(t *testing.T) {
	// Each capital letter expands to a valid secret, and s to a string that is one byte too short.
	expand := strings.NewReplacer(
		"A", strings.Repeat("a", 32), "B", strings.Repeat("b", 32), "C", strings.Repeat("c", 32), "s", strings.Repeat("s", 31),
	).Replace

	for name, c := range map[string]struct {
		versions []string
		want     string
		problems int
	}{
		"appended":               {[]string{"A", "AB\n"}, "A AB", 1},
		"appended twice":         {[]string{"A", "AB", "ABC"}, "A AB ABC", 1},
		"with quotes":            {[]string{"'A'", "'A'B"}, "'A' A 'A'B", 1},
		"with a byte order mark": {[]string{"\ufeffA", "\ufeffAB"}, "\ufeffA A \ufeffAB AB", 1},
		"another one is removed": {[]string{"C\nA", "AB"}, "A AB", 1},
		"a later change":         {[]string{"A", "AB", "C\nAB"}, "C A AB", 1},
		"after a refused file":   {[]string{"A", "s", "AB"}, "A AB", 1},

		"split":                   {[]string{"A", "AB", "A\nB"}, "A B", 0},
		"replaced":                {[]string{"A", "AB", "C"}, "C", 0},
		"too short for a secret":  {[]string{"A", "As"}, "As", 0},
		"the line isn't new":      {[]string{"A\nAB", "AB"}, "AB", 0},
		"it was removed earlier":  {[]string{"A", "C", "AB"}, "AB", 0},
		"added back, and removed": {[]string{"A", "AB", "A\nAB", "AB"}, "AB", 0},
	} {
		s, err := Load(secretFile(t, expand(c.versions[0])))
		if err != nil {
			t.Fatal(err)
		}
		var current Settings
		files, err := s.FollowKeySettings(slog.New(slog.DiscardHandler), func(next Settings) error {
			current = next
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}

		for _, version := range c.versions[1:] {
			write(t, s.JWTSecretFile, expand(version))
			files.Reload()
		}
		_ = files.Close()

		problems, _ := badsecret.Problems(current.Warnings)
		if got := secretTexts(current); !slices.Equal(got, strings.Fields(expand(c.want))) || len(problems) != c.problems {
			t.Errorf("%s: after %q, got secrets %q and problems %v, want %q and %d", name, c.versions, got, problems, c.want, c.problems)
		}
	}
}
