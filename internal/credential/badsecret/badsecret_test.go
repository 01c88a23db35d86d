package badsecret

import (
	"math/rand/v2"
	"testing"
)

func TestRandomSecrets_AreNotFlagged(t *testing.T) {
	const lower = "abcdefghijklmnopqrstuvwxyz0123456789"
	const letters = lower + "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

	for alphabet, starts := range map[string][]string{
		letters + "+/":           {"", "/", "//", "abc/", "MI", "eyJ"},
		letters + "-_":           {""},
		lower + "!@#$%^&*(-_=+)": {"", "@"},
		letters + "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~": {"", "/", "./", "{", `C:\`},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		for i := range 2000 {
			secret := starts[i%len(starts)]
			for len(secret) < 32 {
				secret += string(alphabet[random.IntN(len(alphabet))])
			}
			if IsPublicKey(secret) || IsReference(secret) {
				t.Errorf("the random secret %q gets a warning, want none", secret)
			}
		}
	}
}

func TestIsReference(t *testing.T) {
	for text, want := range map[string]bool{
		"/run/secrets/gateway_jwt_secret":                       true,
		"/run/secrets/gateway/production/jwt":                   true,
		"/var/run/secrets/gateway/jwtSecretV2File":              true,
		"config/secrets/gateway-jwt-secret.txt":                 true,
		"production/api-gateway/jwt-secret":                     true,
		"@/keys/gateway/jwtSecret.txt":                          true,
		"~/.config/gateway/JWT_SECRET":                          true,
		"../../deploy/production/jwt-secret":                    true,
		`C:\ProgramData\Gateway\jwt-secret.txt`:                 true,
		"https://login.example.test/.well-known/jwks.json":      true,
		`{"jwk_url":"https://login.example.test/jwks.json"}`:    true,
		"op://Production/API gateway/secret":                    true,
		"ref+vault://secret/data/gateway#/jwt":                  true,
		"vault:secret/data/gateway#jwt":                         true,
		"projects/123456/secrets/jwt/versions/latest":           true,
		"arn:aws:secretsmanager:eu-west-1:1:secret:jwt-a1B2c3":  true,
		"@Microsoft.KeyVault(VaultName=gateway;SecretName=jwt)": true,

		"/etc/Zm9yIHRlc3RzIG9ubHkgMDEyMzQ1Njc4OQ": false,
		"/x7k2m9q4w8e1r5t/Y3U6I0O2P4A8S1D":        false,
		"correct/horse/battery/staple/2026":       false,
		"correct-horse-battery-staple-2026":       false,
	} {
		if got := IsReference(text); got != want {
			t.Errorf("IsReference(%q) = %t, want %t", text, got, want)
		}
	}
}
