package auth_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
)

func pemOf(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

func publicPEM(key any) string { return pemOf("PUBLIC KEY", must(x509.MarshalPKIXPublicKey(key))) }

func certificatePEM(alg string) string {
	blank := &x509.Certificate{}
	return pemOf("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, blank, blank, publicKey(alg), privateKey(alg))))
}

func issuerWithFile(t *testing.T, text string) auth.Issuer {
	t.Helper()
	entry := usersOf(login)
	entry.JWKSFile = filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(entry.JWKSFile, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return entry
}

func TestPEM_VerifiesTokensWithAnyKeyID(t *testing.T) {
	rsaKey, _ := publicKey("RS256").(*rsa.PublicKey)
	other := &rsa.PublicKey{N: rsaKey.N, E: 3}

	for name, c := range map[string]struct{ alg, file string }{
		"RSA":         {"RS256", publicPEM(rsaKey)},
		"PKCS 1":      {"RS256", pemOf("RSA PUBLIC KEY", x509.MarshalPKCS1PublicKey(rsaKey))},
		"certificate": {"ES256", certificatePEM("ES256")},
		"two keys":    {"RS256", publicPEM(other) + publicPEM(rsaKey)},
		"pasted":      {"EdDSA", "\ufeff" + strings.ReplaceAll("# login\n"+publicPEM(publicKey("EdDSA")), "\n", "\r\n    ")},
	} {
		t.Run(name, func(t *testing.T) {
			v, _ := new(issuer).trust(t, issuerWithFile(t, c.file))
			for _, kid := range []string{``, `,"kid":"any"`, `,"kid":""`} {
				accepted(t, v, sign(t, jwt.GetSigningMethod(c.alg), privateKey(c.alg), `{"alg":"`+c.alg+`"`+kid+`}`, userOf(login)))
			}
			refused(t, v, sign(t, jwt.SigningMethodHS256, []byte(c.file), hs256Header, userOf(login)), "not supported")
		})
	}

	v, _ := new(issuer).trust(t, issuerWithFile(t, publicPEM(other)))
	refused(t, v, signers()["RS256"].sign(t, "any", userOf(login)), "signature")
}

func TestPEM_IsIgnoredInsideKeySet(t *testing.T) {
	member := `{"pem":` + string(must(json.Marshal(publicPEM(publicKey("RS256"))))) + ","
	v, _ := new(issuer).trust(t, issuerWithFile(t, strings.Replace(string(setOf(t, "RS256")), "{", member, 1)))
	refused(t, v, signers()["RS256"].sign(t, "any", userOf(login)), "none of the issuer's signing keys")
}

func TestPEM_RefusesUnsafeAndDamagedFiles(t *testing.T) {
	good := publicPEM(publicKey("ES256"))
	for _, c := range []struct{ file, want string }{
		{good + pemOf("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(privateKey("ES256")))), "has a private key"},
		{certificatePEM("ES256") + certificatePEM("EdDSA"), "several certificates"},
		{good + good[:80], "damaged"},
		{strings.ReplaceAll(good, "\n", `\n`), "damaged"},
		{pemOf("PUBLIC KEY", []byte("text")), "block 1: not a valid public key"},
		{publicPEM(&rsa.PublicKey{N: big.NewInt(3233), E: 17}), "too short"},
		{strings.Repeat(good, 17), "more than 16"},
	} {
		if err := issuerWithFile(t, c.file).CheckKeys(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("checking the file gave %v, want %q", err, c.want)
		}
	}
}

func TestKeyFile_DistinguishesOtherFormatsFromBrokenJSON(t *testing.T) {
	const neither = "neither a JSON Web Key Set nor PEM; a public key begins with the line -----BEGIN PUBLIC KEY-----"
	der := must(x509.MarshalPKIXPublicKey(publicKey("RS256")))
	key := pemOf("PUBLIC KEY", der)

	for name, c := range map[string]struct{ file, want string }{
		"base64":           {base64.StdEncoding.EncodeToString(der), neither},
		"DER with a brace": {string(der) + "\n{", neither},
		"in quotes":        {`"` + key + `"`, neither},
		"a JSON string":    {strconv.Quote(key), neither},
		"a .env file":      {"URL=${HOST}\nKEY=" + strconv.Quote(key), neither},
		"empty":            {"", neither},

		"UTF-16 without a mark": {strings.Join(strings.Split(key, ""), "\x00"), "line 1: byte 0x00 is not UTF-8 text; the file may be in UTF-16"},
		"UTF-32":                {"\xff\xfe\x00\x00{\x00\x00\x00}\x00\x00\x00", "UTF-32"},
		"Latin-1":               {"{\"keys\": [\n{\"kid\": \"M\xfcller\"}]}", "line 2: byte 0xFC is not UTF-8 text"},
		"Ctrl-Z":                {"{\"keys\": []}\n\x1a", "line 2: control character U+001A"},

		"an extra comma":  {"{\"keys\": [\n{},\n]}", "line 3: invalid JSON"},
		"single quotes":   {"\n{'keys': []}", "line 2: invalid JSON"},
		"a comment first": {"// login\n{\"keys\": []}", "line 1: invalid JSON"},
		"only the list":   {`[{"kty": "RSA"}]`, `not a JSON object with a list of "keys"`},
	} {
		if err := issuerWithFile(t, c.file).CheckKeys(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: checking the file gave %v, want %q", name, err, c.want)
		}
	}
}
