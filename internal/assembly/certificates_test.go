package assembly_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestEmbedded_WarnsAboutHTTPSSettings(t *testing.T) {
	pair := certtest.Valid(t)
	dir := filepath.Join(t.TempDir(), "certificates")
	for _, c := range []struct {
		environ map[string]string
		want    []string
	}{
		{
			map[string]string{"GATEWAY_DOMAINS": "api.example.test", "GATEWAY_ACME_URL": "https://" + redistest.FreeAddr(t), "GATEWAY_ACME_DIR": dir},
			[]string{"GATEWAY_DOMAINS", "GATEWAY_ACME_URL", "GATEWAY_ACME_DIR"},
		},
		{
			map[string]string{"GATEWAY_REDIRECT_ADDR": "127.0.0.1:0", "GATEWAY_TLS_CERT": writePolicy(t, pair.Cert), "GATEWAY_TLS_KEY": writePolicy(t, pair.Key)},
			[]string{"GATEWAY_REDIRECT_ADDR"},
		},
	} {
		c.environ["GATEWAY_JWT_SECRET"] = secret
		settings, err := configs.Load(c.environ)
		must(t, err)

		log := &testkit.Log{}
		g := open(t, gateway.Config{Store: newStore(t), Settings: &settings, AuditLog: io.Discard, Logger: log.Logger()})
		g.Handler()
		g.Guard()
		g.Reload()

		for _, name := range c.want {
			if log.Count(name+": has no effect on Handler") != 1 || log.Count("has no effect on Handler") != len(c.want) {
				t.Errorf("want one warning about each of %v, but the log is:\n%s", c.want, log)
			}
		}
	}

	if _, err := os.Stat(dir); err == nil {
		t.Error("the gateway created the certificate directory even though Serve wasn't called")
	}
}
