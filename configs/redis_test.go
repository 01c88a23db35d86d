package configs

import (
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

func TestRedis_ReadsTLSFilesInEveryTextEncoding(t *testing.T) {
	t.Parallel()
	pair := certtest.Valid(t)
	for form, text := range testkit.SavedForms(pair.Cert + pair.Key) {
		path := file(t, "pair.pem", text)
		s, err := Load(environ("GATEWAY_STORE", "rediss://a:1", "GATEWAY_REDIS_TLS_CA", path, "GATEWAY_REDIS_TLS_CERT", path, "GATEWAY_REDIS_TLS_KEY", path))
		if err != nil || s.RedisTLS.RootCAs == nil || len(s.RedisTLS.Certificates) != 1 {
			t.Errorf("file saved as %v: got no CA or no client certificate (error: %v), want both", form, err)
		}
	}
}

func TestRedis_NewConnectionsGetTheCurrentCertificate(t *testing.T) {
	log := testkit.CaptureLog(t)
	first, renewed := certtest.Valid(t), certtest.Valid(t)
	path := file(t, "pair.pem", first.Cert+first.Key)
	s, err := Load(environ("GATEWAY_STORE", "rediss://a:1", "GATEWAY_REDIS_TLS_CERT", path, "GATEWAY_REDIS_TLS_KEY", path))
	if err != nil {
		t.Fatal(err)
	}
	request := &tls.CertificateRequestInfo{Version: tls.VersionTLS13, SignatureSchemes: []tls.SignatureScheme{tls.Ed25519}}

	for _, step := range []struct {
		name, content, want string
		warnings            int
	}{
		{"half renewed", renewed.Cert + first.Key, first.Cert, 1},
		{"still half renewed", renewed.Cert + first.Key, first.Cert, 1},
		{"renewed", renewed.Cert + renewed.Key, renewed.Cert, 1},
		{"emptied", "", renewed.Cert, 2},
	} {
		if err := os.WriteFile(path, []byte(step.content), 0o600); err != nil {
			t.Fatal(err)
		}
		pair, err := s.RedisTLS.GetClientCertificate(request)
		if err != nil || pair.Leaf == nil {
			t.Fatalf("%s: got no certificate: %v", step.name, err)
		}

		if got := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Leaf.Raw}); string(got) != step.want {
			t.Errorf("%s: got\n%swant\n%s", step.name, got, step.want)
		}
		if got := testkit.Await(step.warnings, func() int { return log.Count("the last good pair") }); got != step.warnings {
			t.Errorf("%s: got %d warnings so far, want %d", step.name, got, step.warnings)
		}
	}

	request.AcceptableCAs = [][]byte{[]byte("another CA")}
	if pair, err := s.RedisTLS.GetClientCertificate(request); err != nil || pair.Leaf != nil {
		t.Errorf("a server that trusts another CA got a certificate, or the error %v; want neither", err)
	}
}

func TestRedis_Settings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, value, want string }{
		{"GATEWAY_REDIS_RECOVERY", "0", "<nil>"},
		{"GATEWAY_REDIS_RECOVERY", "3ms", "use 500ms to 1m"},
		{"GATEWAY_REDIS_MIN_REPLICAS", "-1", "out of range"},
		{"GATEWAY_REDIS_TLS_CA", file(t, "ca.pem", "text"), "has no certificate"},
		{"GATEWAY_REDIS_TLS_CERT", file(t, "cert.pem", "text"), "GATEWAY_REDIS_TLS_KEY: missing"},
	} {
		if _, err := Load(environ("GATEWAY_STORE", "rediss://a:1", c.name, c.value)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s=%s: got error %v, want %s", c.name, c.value, err, c.want)
		}
	}
}

func TestRedis_RejectsNodesThatCannotBeDialed(t *testing.T) {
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
			_, err := Load(environ(name, "redis://a:1?master_name=locks&"+options))
			got := ""
			if err != nil {
				got = err.Error()
			}

			isRejected := strings.Contains(got, name)
			if isRejected != (want != "") || !strings.Contains(got, want) || strings.Contains(got, "hidden") {
				t.Errorf("%s with %s: got error %q, want %q, without the password", name, options, got, want)
			}
		}
	}
}
