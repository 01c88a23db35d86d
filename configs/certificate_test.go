package configs

import (
	"log/slog"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

func openPair(t *testing.T, pair certtest.Pair) (c *Certificate, certFile, keyFile string) {
	t.Helper()
	certFile, keyFile = file(t, "tls.crt", pair.Cert), file(t, "tls.key", pair.Key)
	c, err := OpenCertificate(certFile, keyFile, slog.Default())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c, certFile, keyFile
}

func wantSerial(t *testing.T, c *Certificate, want certtest.Pair) {
	t.Helper()
	got, err := c.Get(nil)
	if err != nil || certtest.Serial(got.Leaf) != want.Serial {
		t.Errorf("Get: got serial %s and error %v, want serial %s", certtest.Serial(got.Leaf), err, want.Serial)
	}
}

func TestCertificate_Reload(t *testing.T) {
	log := testkit.CaptureLog(t)
	first, next := certtest.Valid(t), certtest.Valid(t)
	c, certFile, keyFile := openPair(t, first)
	wantSerial(t, c, first)
	write(t, keyFile, next.Key) // doesn't match the certificate yet
	c.Reload()
	wantSerial(t, c, first)
	write(t, certFile, next.Cert)
	c.Reload()
	wantSerial(t, c, next)
	if log.Count("level=ERROR", "certificate rejected") != 1 || log.Count("certificate loaded", next.Serial) != 1 {
		t.Errorf("want one rejection and one load of the new certificate in the log, got:\n%s", log)
	}
	if log.Count("PRIVATE KEY") != 0 || log.Count(strings.Split(next.Key, "\n")[1]) != 0 {
		t.Errorf("the log contains a key:\n%s", log)
	}
}

func TestCertificate_WarnsIfExpired(t *testing.T) {
	log := testkit.CaptureLog(t)
	expired := certtest.New(t, time.Now().Add(-time.Minute))
	c, _, _ := openPair(t, expired)
	wantSerial(t, c, expired)
	if log.Count("level=WARN", "expired") != 1 {
		t.Errorf("want one warning about the expired certificate in the log, got:\n%s", log)
	}
}

func TestLoad_Certificate(t *testing.T) {
	pair, another := certtest.Valid(t), certtest.Valid(t)
	cert, key := file(t, "tls.crt", pair.Cert), file(t, "tls.key", pair.Key)
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ cert, key, variable, want string }{
		"both":                     {cert: cert, key: key},
		"neither":                  {},
		"only certificate":         {cert: cert, variable: "GATEWAY_TLS_KEY", want: "set both"},
		"only key":                 {key: key, variable: "GATEWAY_TLS_CERT", want: "set both"},
		"missing certificate file": {cert: "missing.crt", key: key, variable: "GATEWAY_TLS_CERT", want: "no such file"},
		"missing key file":         {cert: cert, key: "missing.key", variable: "GATEWAY_TLS_KEY", want: "no such file"},
		"pipe":                     {cert: cert, key: pipe, variable: "GATEWAY_TLS_KEY", want: "not a regular file"},
		"key instead of path":      {cert: cert, key: pair.Key, variable: "GATEWAY_TLS_KEY", want: "use the path"},
		"key of another pair": {
			cert: file(t, "other.crt", another.Cert), key: key,
			variable: "GATEWAY_TLS_CERT", want: "does not match",
		},
		"switched": {cert: key, key: cert, variable: "GATEWAY_TLS_CERT", want: "may have been switched"},
		"not PEM":  {cert: cert, key: file(t, "empty.key", ""), variable: "GATEWAY_TLS_CERT", want: "GATEWAY_TLS_KEY"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Load(environ("GATEWAY_TLS_CERT", c.cert, "GATEWAY_TLS_KEY", c.key))
			if c.variable == "" {
				if err != nil {
					t.Error(err)
				}
				return
			}
			if err == nil || !strings.HasPrefix(err.Error(), c.variable+": ") || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("Load: got error %v, want one about %s with %q", err, c.variable, c.want)
			}
			if strings.Contains(err.Error(), "BEGIN") {
				t.Errorf("the error contains a key: %v", err)
			}
		})
	}
}

func TestCertificate_ReadsWindowsEncodings(t *testing.T) {
	pair := certtest.Valid(t)
	pair.Cert, pair.Key = testkit.SavedForms(pair.Cert)["BOM"], testkit.SavedForms(pair.Key)["UTF-16LE"]
	c, certFile, keyFile := openPair(t, pair)
	wantSerial(t, c, pair)
	accept(t, environ("GATEWAY_TLS_CERT", certFile, "GATEWAY_TLS_KEY", keyFile), "")
}
