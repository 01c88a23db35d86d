package configs

import (
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"log/slog"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/credential/badsecret"
)

func TestSecret_RefusesPublicKey(t *testing.T) {
	key := ed25519.NewKeyFromSeed([]byte(random[:ed25519.SeedSize]))
	publicDER, _ := x509.MarshalPKIXPublicKey(key.Public())
	privateDER, _ := x509.MarshalPKCS8PrivateKey(key)
	public := base64.StdEncoding.EncodeToString(publicDER)
	private := base64.StdEncoding.EncodeToString(privateDER)
	rsaKey := &rsa.PublicKey{N: new(big.Int).Lsh(big.NewInt(1), 2047), E: 65537}

	pem := func(kind, body string) string {
		return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n"
	}
	const jwk = `{"kty": "OKP", "crv": "Ed25519", "x": "` + random + `"}`

	for text, isPublic := range map[string]bool{
		jwk:                              true,
		`'{"keys":[` + jwk + `]}'`:       true,
		strconv.Quote(jwk):               true,
		strings.ReplaceAll(jwk, `"`, ""): true,
		base64.StdEncoding.EncodeToString([]byte(jwk)): true,

		public: true,
		"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + random + " ci":              true,
		base64.StdEncoding.EncodeToString(x509.MarshalPKCS1PublicKey(rsaKey)): true,
		random + "\n" + pem("PUBLIC KEY", public):                             true,
		pem("CERTIFICATE", random):                                            true,
		pem("PRIVATE KEY", private) + pem("PUBLIC KEY", public):               true, // each line is read as a separate secret
		`{"key":` + strconv.Quote(pem("PUBLIC KEY", public)) + "}":            true,

		pem("PRIVATE KEY", private):                                 false,
		strings.Replace(jwk, "{", `{"d":"`+random+`",`, 1):          false,
		`{"keys":[` + jwk + `,{"kty":"oct","k":"` + random + `"}]}`: false,
	} {
		environs := []map[string]string{secretFile(t, text)}
		if !strings.Contains(text, "\n") {
			environs = append(environs, environ("GATEWAY_JWT_SECRET", text))
		}

		for _, variables := range environs {
			_, err := Load(variables)
			if isRefused := err != nil && strings.Contains(err.Error(), notASecret); isRefused != isPublic || (err != nil && !isPublic) {
				t.Errorf("%q in %v: got error %v, want it refused as a public key: %t", text, variables, err, isPublic)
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

func TestSecret_RefusesPathsAndVariables(t *testing.T) {
	for text, want := range map[string]string{
		"/run/secrets/gateway-jwt-secret.txt":      "this is a path",
		`"/run/secrets/gateway-jwt-secret.txt"`:    "this is a path",
		"/run/secrets/jwt":                         "this is a path",
		"vault:secret/data/production/gateway#jwt": "a reference to a vault",
		"$(cat /run/secrets/gateway-jwt-secret)":   "not expanded",
		"'${PRODUCTION_GATEWAY_JWT_SECRET}' # v2":  "not expanded",
	} {
		refuse(t, environ("GATEWAY_JWT_SECRET", text), want)
		refuse(t, secretFile(t, random+"\n"+text), want)
	}
}

func TestSecretFile_RefusesGuessableLineAmongSeveral(t *testing.T) {
	for _, line := range []string{
		"Production signing secret, rotated in March",
		"Production\tsigning\tsecret,\trotated\tin\tMarch",
		"Production\u00a0signing\u00a0secret,\u00a0rotated\u00a0in\u00a0March",
		"生产环境的签名密钥，三月份已经轮换过",
		"Signaturschlüssel-für-den-Betrieb",
		strings.Repeat("=", 40),
		strings.Repeat("─", 40),
		strings.Repeat("changeme", 4),
	} {
		refuse(t, secretFile(t, line+"\n"+random), "line 1: "+badsecret.Guessable)
		refuse(t, secretFile(t, header+"\n"+random+"\n\n"+line), "line 4: "+badsecret.Guessable)

		if got := secretTexts(accept(t, secretFile(t, header+"\n"+line+"\n"+line), "")); !slices.Equal(got, []string{line}) {
			t.Errorf("%q as the only secret: got secrets %q, want it accepted", line, got)
		}
	}
}

func TestSecretFile_TakesNoCommentInAnotherScriptForASecret(t *testing.T) {
	const comment = "#生产环境的签名密钥，三月份已经轮换过"
	accept(t, secretFile(t, comment+"\n"+random), "")
	refuse(t, secretFile(t, comment), "the file has only comments")
}

// Random bytes can include a line break. Treating one part as a note would change the secret.
func TestSecretFile_SaysThatABinarySecretWithALineBreakIsNotText(t *testing.T) {
	refuse(t, secretFile(t, "\x9c\x80\x9c\n"+random), "line 1: the secret isn't text")
	refuse(t, secretFile(t, "k\n\x9c\x80"+random), "line 2: the secret isn't text")
}

func TestFollowKeys_SurvivesMistakesInTheSecretFile(t *testing.T) {
	// A, B and C expand to random secrets, W and N to sentences, s to a string that is one byte too short, and n to a short note.
	// Z expands to a note in Chinese, and L to one in Latin-1.
	expand := strings.NewReplacer(
		"A", "a"+random[:31], "B", "b"+random[:31], "C", "c"+random[:31], "s", "s"+random[:30],
		"W", "correct horse battery staple, twice over", "N", "Production signing secret, rotated in March", "n", "the new one",
		"Z", "生产环境的签名密钥，三月份已经轮换过", "L", "neuer Schl\xfcssel",
	).Replace

	for name, c := range map[string]struct {
		versions []string
		want     string
		problems int
	}{
		"appended":               {[]string{"A", "AB\n"}, "A AB", 1},
		"appended twice":         {[]string{"A", "AB", "ABC"}, "A AB ABC", 1},
		"with a byte order mark": {[]string{"\ufeffA", "\ufeffAB"}, "A AB", 1},
		"another one is removed": {[]string{"C\nA", "AB"}, "A AB", 1},
		"a later change":         {[]string{"A", "AB", "C\nAB"}, "C A AB", 1},
		"after a refused file":   {[]string{"A", "s", "AB"}, "A AB", 1},

		"split":                   {[]string{"A", "AB", "A\nB"}, "A B", 0},
		"replaced":                {[]string{"A", "AB", "C"}, "C", 0},
		"too short for a secret":  {[]string{"A", "As"}, "As", 0},
		"the line isn't new":      {[]string{"A\nAB", "AB"}, "AB", 0},
		"it was removed earlier":  {[]string{"A", "C", "AB"}, "AB", 0},
		"added back, and removed": {[]string{"A", "AB", "A\nAB", "AB"}, "AB", 0},

		"a comment is joined to a secret":  {[]string{"A", "A# N\nB", "A# N\nB\nC"}, "A B C", 2},
		"a short comment is joined":        {[]string{"A", "A# n\nB"}, "A B", 2},
		"a note is joined to the last one": {[]string{"A\nB", "A\nBN\nC"}, "A B C", 2},
		"a note is skipped":                {[]string{"A", "N\nA"}, "A", 1},
		"a note in Chinese is skipped":     {[]string{"A", "Z\nA"}, "A", 1},
		"a note in Chinese is joined":      {[]string{"A", "AZ\nB"}, "A B", 2},
		"a note in Latin-1 is skipped":     {[]string{"A", "L\nB"}, "B", 1},
		"a note stays skipped":             {[]string{"A", "N\nA", "N\nA\nB"}, "A B", 1},
		"a leaked secret goes with a note": {[]string{"A", "N\nn\nB"}, "B", 2},
		"a note becomes a comment":         {[]string{"A", "N\nA", "# N\nA"}, "A", 0},
		"only notes are refused":           {[]string{"A", "N\nW"}, "A", 0},
		"a trailing comment is refused":    {[]string{"A", "A # n\nB"}, "A", 0},
		"a public key is refused":          {[]string{"A", "{\n\"kty\": \"OKP\",\n\"x\":\"B\"\n}"}, "A", 0},
		"a passphrase in use stays":        {[]string{"W", "W\nA", "A\nW"}, "A W", 1},
		"a passphrase replaces a secret":   {[]string{"A", "W"}, "W", 0},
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
		want := strings.Split(expand(strings.ReplaceAll(c.want, " ", "\n")), "\n")
		if got := secretTexts(current); !slices.Equal(got, want) || len(problems) != c.problems {
			t.Errorf("%s: after %q, got secrets %q and problems %v, want %q and %d", name, c.versions, got, problems, c.want, c.problems)
		}
	}
}
