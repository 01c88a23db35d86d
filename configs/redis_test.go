package configs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestRedis_ReadsTLSFilesAsSaved(t *testing.T) {
	t.Parallel()
	pair := certtest.Valid(t)
	for form, text := range testkit.SavedForms(pair.Cert + pair.Key) {
		path := file(t, "pair.pem", text)
		s, err := Load(environ("GATEWAY_STORE", "rediss://a:1", "GATEWAY_REDIS_TLS_CA", path, "GATEWAY_REDIS_TLS_CERT", path, "GATEWAY_REDIS_TLS_KEY", path))
		if err != nil || s.RedisTLS.RootCAs == nil || len(s.RedisTLS.Certificates) != 1 {
			t.Errorf("%v: no authority or certificate: %v", form, err)
		}
	}
}

func TestRedis_Settings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, value, want string }{
		{"GATEWAY_REDIS_RECOVERY", "0", "<nil>"},
		{"GATEWAY_REDIS_RECOVERY", "3ms", "or 0 to turn recovery off"},
		{"GATEWAY_REDIS_MIN_REPLICAS", "-1", "out of range"},
		{"GATEWAY_REDIS_TLS_CA", file(t, "ca.pem", "text"), "has no certificate"},
		{"GATEWAY_REDIS_TLS_CERT", file(t, "cert.pem", "text"), "GATEWAY_REDIS_TLS_KEY: missing"},
	} {
		if _, err := Load(environ("GATEWAY_STORE", "rediss://a:1", c.name, c.value)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s=%s: %v, want %s", c.name, c.value, err, c.want)
		}
	}
}

func TestRedis_WarnsAboutNodesThatCannotBeDialed(t *testing.T) {
	t.Parallel()
	const first = "addr number 1 isn't a single HOST:PORT"
	for options, want := range map[string]string{
		"addr=b_1.example:2&addr=10.0.0.1:2&addr=[fe80::1%25eth0]:2&addr=:2&sentinel_password=hidden%3B": "",

		"addr=b:2,c:3":                      first,
		"addr=b,c:3":                        first,
		"addr=+b:2":                         first,
		"addr=":                             first,
		"addr=b:0":                          first,
		"addr=b:263790":                     first,
		"addr=b:2/0":                        first,
		"addr=redis://b:2":                  first,
		"addr=::1:2":                        first,
		"addr=b:2?sentinel_password=hidden": first,
		"addr=b:2&addr=c":                   "addr number 2",
		"addr=b:2;sentinel_password=hidden": "join them with &",
		"sentinel_password=%hidden":         "as %25",
	} {
		for _, name := range []string{"GATEWAY_STORE", "GATEWAY_RATE_LIMIT_STORE", "GATEWAY_AUDIT_HISTORY"} {
			s, err := Load(environ(name, "redis://a:1?master_name=locks&"+options))
			if err != nil {
				t.Fatalf("%s with %s: %v, want no error", name, options, err)
			}

			got := strings.Join(s.Warnings, "\n")
			hasWarned := strings.Contains(got, name)
			if hasWarned != (want != "") || !strings.Contains(got, want) || strings.Contains(got, "hidden") {
				t.Errorf("%s with %s warns %q, want %q, without the password", name, options, got, want)
			}
		}
	}
}
