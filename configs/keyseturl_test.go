package configs

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestKeySetURL_PrintsOnlyHost(t *testing.T) {
	const address, hidden = "https://issuer.example:8443/tenant-7/keys?token=tenant-7", "tenant-7"
	s, err := Load(environ("GATEWAY_JWKS_URL", address))
	if err != nil {
		t.Fatal(err)
	}
	if got := string(s.JWKSURL.Bytes()); got != address || !s.JWKSURL.IsSet() {
		t.Errorf("loaded URL: got %q, want %q", got, address)
	}
	var log bytes.Buffer
	slog.New(slog.NewJSONHandler(&log, nil)).Info("start", "settings", s)
	encoded, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{log.String(), string(encoded), fmt.Sprintf("%v %+v", s, s)} {
		if strings.Contains(text, hidden) || !strings.Contains(text, "https://issuer.example:8443") {
			t.Errorf("printing the settings: got %s, want only the URL's scheme and host", text)
		}
	}
}

func TestKeySetURL_Errors(t *testing.T) {
	for bad, words := range map[string]string{
		"jwks.json":                        "not a key set URL",
		"http://issuer.example/not-shown":  "not safe",
		"https://user:not-shown@a.example": "contains a user name",
	} {
		_, err := Load(map[string]string{"GATEWAY_JWKS_URL": bad})
		if err == nil || !strings.HasPrefix(err.Error(), "GATEWAY_JWKS_URL: "+words) || strings.Contains(err.Error(), "not-shown") {
			t.Errorf("URL %s: got error %v, want %q without the URL's path or password", bad, err, words)
		}
		if err != nil && strings.Contains(err.Error(), "GATEWAY_JWT_SECRET") {
			t.Errorf("an invalid URL was reported as missing: %v", err)
		}
	}
}
