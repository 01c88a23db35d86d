package configs

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

// readExample reads gateway.env.example. It returns the active settings in set, and all settings,
// including the commented-out ones, in shown.
func readExample(t *testing.T) (set, shown map[string]string) {
	t.Helper()
	text, err := os.ReadFile("gateway.env.example")
	if err != nil {
		t.Fatal(err)
	}
	set, shown = map[string]string{}, map[string]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSuffix(line, "\n")
		if name, value, found := strings.Cut(strings.TrimPrefix(line, "#"), "="); found && strings.HasPrefix(name, prefix) {
			shown[name] = value
			if !strings.HasPrefix(line, "#") {
				set[name] = value
			}
		} else if line != "" && !strings.HasPrefix(line, "#") {
			t.Errorf("not a setting or a comment: %q", line)
		}
	}
	return set, shown
}

func TestExampleEnvironment_IsValid(t *testing.T) {
	set, shown := readExample(t)
	secretFile := file(t, "jwt-secret", testSecret+"\n")
	for _, environ := range []map[string]string{set, shown} {
		environ["GATEWAY_JWT_SECRET_FILE"] = secretFile
		environ["GATEWAY_POLICY_FILE"] = "policy.example.yaml"
		delete(environ, "GATEWAY_JWKS_FILE")
		delete(environ, "GATEWAY_TLS_CERT")
		delete(environ, "GATEWAY_TLS_KEY")
		if _, err := Load(environ); err != nil {
			t.Error(err)
		}
	}
}

func TestExampleEnvironment_ListsAllDefaults(t *testing.T) {
	_, shown := readExample(t)
	for field := range reflect.TypeFor[Settings]().Fields() {
		name := field.Tag.Get("env")
		if name == "" {
			continue
		}
		value, found := shown[name]
		if preset, has := field.Tag.Lookup("envDefault"); !found || has && value != preset {
			t.Errorf("%s is listed as %q, but the default is %q", name, value, preset)
		}
	}
}
