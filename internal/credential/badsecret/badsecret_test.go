package badsecret

import "testing"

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
		"/keys/gateway/production/jwtsecret":                    true,
		"/Volumes/External/project/material.txt":                true,
		"$HOME/.config/gateway/jwt-secret.txt":                  true,
		"${CREDENTIALS_DIRECTORY}/jwt-secret":                   true,
		`%PROGRAMDATA%\Gateway\jwt-secret.txt`:                  true,
		`$env:APPDATA\Gateway\jwt-secret.txt`:                   true,
		"%d/gateway-production-jwt-secret":                      true,
		"gateway-data/production-jwt-secret":                    true,
		".secrets/gateway-production-hs256":                     true,
		"/etc/gateway/c0a78246b8eaf94f07064d8835ae5a65":         true,

		"/etc/Zm9yIHRlc3RzIG9ubHkgMDEyMzQ1Njc4OQ": false,
		"/x7k2m9q4w8e1r5t/Y3U6I0O2P4A8S1D":        false,
		"correct/horse/battery/staple/2026":       false,
		"battery/secret/horse/staple/2026":        false,
		"/x7k2m9q4w8e1r5t.y3u6i0o2p4a8s1d":        false,
		"qz://x7K2m9Q4w8E1r5TY3u6I0o2P4a8":        false,
		"correct-horse-battery-staple-2026":       false,

		"gateway/jwt-c0a78246b8eaf94f07064d8835ae5a65":   false,
		"my-app/secret/C0A78246B8EAF94F07064D8835AE5A65": false,
	} {
		if got := IsReference(text); got != want {
			t.Errorf("IsReference(%q) = %t, want %t", text, got, want)
		}
	}
}

func TestIsVariable(t *testing.T) {
	for text, want := range map[string]bool{
		"$PRODUCTION_GATEWAY_JWT_SECRET_V2":     true,
		"$production_gateway_jwt_secret":        true,
		"$env:PRODUCTION_GATEWAY_JWT_SECRET":    true,
		"%PRODUCTION_GATEWAY_JWT_SECRET_V2%":    true,
		"${SHARED_MATERIAL_FOR_PRODUCTION}":     true,
		"${JWT_KEY:-Zm9yIHRlc3RzIG9ubHkgMDEy}":  true,
		"${{ secrets.PRODUCTION_API_HS256 }}":   true,
		"{{ .Values.auth.jwtSecret | quote }}":  true,
		"$(head -c 48 /dev/urandom | base64)":   true,
		"$(pass show production/api/material)":  true,
		"`cat /var/lib/production/api/jwt.txt`": true,
		"<%= ENV['PRODUCTION_JWT_SECRET'] %>":   true,

		"$(x7k2m9q4-w8e1r5t_y3u6i0o2p4a8s)": false,
		"${x7K2m9Q4w8E1r5TY3u6I0o2P4a8S1d}": false,
		"$x7K2m9Q4w8E1r5TY3u6I0o2P4a8S1dF":  false,
		"$XKMQWERTYUIOPASDFGHJKLZXCVBNMQW":  false,
		"my_gateway_secret_x7K2m9Q4w8E1r5":  false,
	} {
		if got := IsVariable(text); got != want {
			t.Errorf("IsVariable(%q) = %t, want %t", text, got, want)
		}
	}
}
