package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

// onlyProxyRecipe returns the first code block in the given language from a section of docs/only-proxy.md. replacements are
// pairs of old and new text.
func onlyProxyRecipe(t *testing.T, section, language string, replacements ...string) string {
	block := fixture.CodeBlocks(t, fixture.PageSection(t, "../docs/only-proxy.md", section), language)[0]
	return strings.NewReplacer(replacements...).Replace(block)
}

// onlyProxySettings parses the settings in a section's ini block, after applying the replacements.
func onlyProxySettings(t *testing.T, section string, replacements ...string) harness.Settings {
	s := harness.Settings{}
	for line := range strings.FieldsSeq(onlyProxyRecipe(t, section, "ini", replacements...)) {
		name, value, _ := strings.Cut(line, "=")
		s[name] = value
	}
	return s
}

func transportOf(c *harness.Client) *http.Transport {
	return c.HTTP.Transport.(*http.Transport) //nolint:errcheck // ClientWith made it
}

func TestOnlyProxy_CertbotHookRenewsWithoutDowntime(t *testing.T) {
	t.Parallel()
	const section = "One machine, with certbot"
	etc, lineage := t.TempDir(), t.TempDir()
	local := []string{"/etc/gateway", etc, "_gateway", strconv.Itoa(os.Getgid()), ":443", "127.0.0.1:0"}
	deploy := func(pair certtest.Pair) {
		harness.Rewrite(t, filepath.Join(lineage, "fullchain.pem"), pair.Cert)
		harness.Rewrite(t, filepath.Join(lineage, "privkey.pem"), pair.Key)
		hook := exec.CommandContext(t.Context(), "sh", "-c", onlyProxyRecipe(t, section, "sh", local...)) //nolint:gosec // our own manual
		hook.Env = append(os.Environ(), "RENEWED_LINEAGE="+lineage)
		if out, err := hook.CombinedOutput(); err != nil {
			t.Fatalf("the deploy hook failed: %v: %s", err, out)
		}
	}

	project := uuid.New()
	g := harness.New(t, onlyProxySettings(t, section, local...))
	g.Settings["GATEWAY_POLICY_FILE"] = fixture.Unlimited(t, project)
	g.Roots = x509.NewCertPool()
	pairs := []certtest.Pair{certtest.Valid(t), certtest.Valid(t), certtest.Valid(t)}
	for _, pair := range pairs {
		g.Roots.AppendCertsFromPEM([]byte(pair.Cert))
	}
	deploy(pairs[0])
	g.Run()

	reconnecting := g.Client(t, project)
	transportOf(reconnecting).DisableKeepAlives = true
	defer readContinuously(t, reconnecting)()

	for _, pair := range pairs[1:] {
		deploy(pair)
		testkit.Eventually(t, "the renewed certificate is used", func() bool {
			state, err := handshake(t, g, &tls.Config{MinVersion: tls.VersionTLS12})
			return err == nil && certtest.Serial(state.PeerCertificates[0]) == pair.Serial
		})
	}
}
