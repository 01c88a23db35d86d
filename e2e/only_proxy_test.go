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

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit"
)

// onlyProxyRecipe returns the first code block in a language from a section of the page, with pairs of texts replaced.
func onlyProxyRecipe(t *testing.T, section, language string, replacements ...string) string {
	block := codeBlocks(t, pageSection(t, "../docs/only-proxy.md", section), language)[0]
	return strings.NewReplacer(replacements...).Replace(block)
}

// onlyProxySettings is onlyProxyRecipe for a section's settings.
func onlyProxySettings(t *testing.T, section string, replacements ...string) settings {
	s := settings{}
	for line := range strings.FieldsSeq(onlyProxyRecipe(t, section, "ini", replacements...)) {
		name, value, _ := strings.Cut(line, "=")
		s[name] = value
	}
	return s
}

func (c *client) transport() *http.Transport {
	return c.http.Transport.(*http.Transport) //nolint:errcheck // clientWith made it
}

func TestOnlyProxy_DeployHookFailsNoRequest(t *testing.T) {
	t.Parallel()
	const section = "One machine, with certbot"
	etc, lineage := t.TempDir(), t.TempDir()
	local := []string{"/etc/gateway", etc, "_gateway", strconv.Itoa(os.Getgid()), ":443", "127.0.0.1:0"}
	deploy := func(pair certtest.Pair) {
		rewrite(t, filepath.Join(lineage, "fullchain.pem"), pair.Cert)
		rewrite(t, filepath.Join(lineage, "privkey.pem"), pair.Key)
		hook := exec.CommandContext(t.Context(), "sh", "-c", onlyProxyRecipe(t, section, "sh", local...)) //nolint:gosec // our own manual
		hook.Env = append(os.Environ(), "RENEWED_LINEAGE="+lineage)
		if out, err := hook.CombinedOutput(); err != nil {
			t.Fatalf("the deploy hook: %v: %s", err, out)
		}
	}

	project := uuid.New()
	g := command(t, onlyProxySettings(t, section, local...), "serve")
	g.settings["GATEWAY_POLICY_FILE"] = unlimited(t, project)
	g.roots = x509.NewCertPool()
	pairs := []certtest.Pair{certtest.Valid(t), certtest.Valid(t), certtest.Valid(t)}
	for _, pair := range pairs {
		g.roots.AppendCertsFromPEM([]byte(pair.Cert))
	}
	deploy(pairs[0])
	g.run()

	reconnecting := g.client(t, project)
	reconnecting.transport().DisableKeepAlives = true
	defer readContinuously(t, reconnecting)()

	for _, pair := range pairs[1:] {
		deploy(pair)
		testkit.Eventually(t, "the renewed certificate is used", func() bool {
			state, err := g.handshake(t, &tls.Config{MinVersion: tls.VersionTLS12})
			return err == nil && certtest.Serial(state.PeerCertificates[0]) == pair.Serial
		})
	}
}
