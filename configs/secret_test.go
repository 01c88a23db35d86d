package configs

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestSettings_RedactSecrets(t *testing.T) {
	const password = "not-a-password"
	keySet := `{"keys":[{"kty":"oct","k":"not-a-key"}]}`
	s, err := Load(environ(
		"GATEWAY_STORE", "redis://user:"+password+"@redis.example:6379/0?sentinel_password="+password,
		"GATEWAY_JWKS_FILE", file(t, "jwks.json", keySet),
	))
	if err != nil {
		t.Fatal(err)
	}
	var jsonLog, textLog bytes.Buffer
	slog.New(slog.NewJSONHandler(&jsonLog, nil)).Info("start", "settings", s, "store", s.Store, "secrets", s.Secrets)
	slog.New(slog.NewTextHandler(&textLog, nil)).Info("start", "settings", s, "store", s.Store, "secrets", s.Secrets)
	encoded, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	type server struct{ settings Settings }

	shown := map[string]string{"slog as JSON": jsonLog.String(), "slog as text": textLog.String(), "json": string(encoded)}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%d", "%x", "%X"} {
		shown[verb] = fmt.Sprintf(verb, s)
		shown[verb+" of a pointer"] = fmt.Sprintf(verb, &s)
		shown[verb+" of a hidden field"] = fmt.Sprintf(verb, server{s})
	}
	for how, text := range shown {
		for _, secret := range []string{testSecret, password, "not-a-key"} {
			if strings.Contains(text, secret) || strings.Contains(strings.ToLower(text), hex.EncodeToString([]byte(secret))) {
				t.Errorf("%s shows %q:\n%s", how, secret, text)
			}
		}
	}
}

func TestSettings_LogOnlyNonDefaultValues(t *testing.T) {
	s, err := Load(environ("GATEWAY_STORE", "redis://user:not-a-password@redis.example:6379/0?db=1", "GATEWAY_JWT_ISSUER", "me",
		"GATEWAY_ADDR", "127.0.0.1:8080", "GATEWAY_SHUTDOWN_TIMEOUT", "20s"))
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	slog.New(slog.NewJSONHandler(&log, nil)).Info("start", "settings", s)
	want := `"settings":{"GATEWAY_STORE":"redis://redis.example:6379/0","GATEWAY_JWT_SECRET":"[redacted]","GATEWAY_JWT_ISSUER":"me","GATEWAY_SHUTDOWN_TIMEOUT":"20s"}`
	if !strings.Contains(log.String(), want) {
		t.Errorf("logging the settings: got %s, want %s", &log, want)
	}
}

func TestSecret(t *testing.T) {
	set, unset := newSecret("abc"), Secret{}
	if fmt.Sprint(set) != "[redacted]" || fmt.Sprintf("%#v", set) != "configs.Secret([redacted])" || fmt.Sprint(unset) != "" {
		t.Errorf("printing secrets: got %v, %#v and %v, want two redacted forms and an empty string", set, set, unset)
	}
	if !set.IsSet() || unset.IsSet() || string(set.Bytes()) != "abc" || unset.Bytes() != nil {
		t.Errorf("IsSet or Bytes is wrong, want true and abc for the set secret, false and nil for the unset one")
	}
	set.Bytes()[0] = 'x'
	if string(set.Bytes()) != "abc" {
		t.Error("Bytes returned the secret itself, not a copy")
	}
}

func TestLoad_ErrorsHideSecrets(t *testing.T) {
	const secret = "s3cr=t"
	short := file(t, "short", secret)
	tests := map[string]map[string]string{
		"a short secret":               environ("GATEWAY_JWT_SECRET", secret),
		"a short secret in a file":     {"GATEWAY_JWT_SECRET_FILE": short},
		"a secret used as a file name": {"GATEWAY_JWT_SECRET_FILE": secret},
		"a key set that is a secret":   environ("GATEWAY_JWKS_FILE", short),
		"a secret under a wrong name":  environ("GATEWAY_SECRET", secret),
		"an unsupported store":         environ("GATEWAY_STORE", "mysql://user:"+secret+"@db"),
		"a store without a scheme":     environ("GATEWAY_STORE", secret+"@redis.example"),
		"a password with a slash":      environ("GATEWAY_STORE", "redis://:/"+secret+"@redis.example:6379"),
		"a password with a hash":       environ("GATEWAY_STORE", "redis://user:12#"+secret+"@redis.example:6379"),
		"a password with a colon":      environ("GATEWAY_STORE", "redis://"+secret+":"+secret+":6379"),
		"a password and no host":       environ("GATEWAY_STORE", "redis://:"+secret+"@"),
		"a password and a bad path":    environ("GATEWAY_STORE", "redis://:"+secret+"@redis.example/locks"),
		"a password and no master":     environ("GATEWAY_STORE", "redis://:"+secret+"@redis.example", "GATEWAY_REDIS_MODE", "sentinel"),
	}
	for name, environ := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := Load(environ)
			if err == nil {
				t.Fatal("Load succeeded, want an error")
			}
			if strings.Contains(err.Error(), secret) {
				t.Errorf("the error shows the secret: %v", err)
			}
		})
	}
}
