package configs

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

const testKeySet = `{"keys":[{"kty":"OKP"}]}`

func TestFollowKeys_Reload(t *testing.T) {
	log := testkit.CaptureLog(t)
	secretFile, keySetFile := file(t, "secret", testSecret), file(t, "jwks.json", testKeySet)
	s, err := Load(map[string]string{"GATEWAY_JWT_SECRET_FILE": secretFile, "GATEWAY_JWKS_FILE": keySetFile})
	if err != nil {
		t.Fatal(err)
	}
	var got []string // all secrets and the key set
	var unusable error
	keys, err := s.FollowKeys(func(secrets [][]byte, jwks []byte) error {
		if unusable != nil {
			return unusable
		}
		got = nil
		for _, key := range append(secrets, jwks) {
			got = append(got, string(key))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close() //nolint:errcheck // never fails
	want := func(keys ...string) {
		t.Helper()
		if !slices.Equal(got, keys) {
			t.Errorf("loaded keys: got %q, want %q", got, keys)
		}
	}
	want(testSecret, testKeySet)

	const newKeySet = `{"keys":[{"kty":"RSA"}]}`
	write(t, secretFile, testSecret+"2\n"+testSecret)
	write(t, keySetFile, newKeySet)
	keys.Reload()
	want(testSecret+"2", testSecret, newKeySet)

	const short = "too-short"
	for name, breakKeys := range map[string]func(){
		"GATEWAY_JWT_SECRET_FILE: line 1":    func() { write(t, secretFile, short) },
		"GATEWAY_JWT_SECRET_FILE: no secret": func() { write(t, secretFile, "") },
		"GATEWAY_JWKS_FILE: not a JSON":      func() { write(t, keySetFile, short) },
		"no such file":                       func() { _ = os.Remove(keySetFile) },
		"not for this verifier":              func() { unusable = errors.New("not for this verifier") },
	} {
		unusable = nil
		write(t, secretFile, testSecret)
		write(t, keySetFile, testKeySet)
		keys.Reload()
		write(t, keySetFile, newKeySet)
		breakKeys()
		keys.Reload()
		want(testSecret, testKeySet)
		if log.Count("level=ERROR", "keys rejected", name) != 1 {
			t.Errorf("%s is not in the log:\n%s", name, log)
		}
	}
	if strings.Contains(log.String(), short) || strings.Contains(log.String(), testSecret) {
		t.Errorf("the log contains a secret:\n%s", log)
	}
}

func TestFollowKeys_KeepsSecretFromEnvironment(t *testing.T) {
	s, err := Load(environ("GATEWAY_JWKS_FILE", file(t, "jwks.json", testKeySet)))
	if err != nil {
		t.Fatal(err)
	}
	var secrets [][]byte
	var jwks []byte
	keys, err := s.FollowKeys(func(newSecrets [][]byte, newJWKS []byte) error {
		secrets, jwks = newSecrets, newJWKS
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	_ = keys.Close()

	if len(secrets) != 1 || string(secrets[0]) != testSecret || string(jwks) != testKeySet {
		t.Errorf("FollowKeys: got %d secrets and key set %s, want the environment's secret and the file's key set", len(secrets), jwks)
	}
}

func TestFollowKeys_WithoutFiles(t *testing.T) {
	s, err := Load(environ())
	if err != nil {
		t.Fatal(err)
	}
	keys, err := s.FollowKeys(nil)
	if keys != nil || err != nil {
		t.Errorf("FollowKeys without files: got %v, %v; want nil, nil", keys, err)
	}
}
