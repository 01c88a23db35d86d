package command

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
)

// writeFiles writes each setting's text to its own file in dir, and returns a map from setting to file path.
func writeFiles(t *testing.T, dir string, texts map[string]string) map[string]string {
	t.Helper()
	environ := map[string]string{}
	for setting, text := range texts {
		environ[setting] = filepath.Join(dir, setting)
		if err := os.WriteFile(environ[setting], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return environ
}

func tlsFiles(pair certtest.Pair) map[string]string {
	return map[string]string{"GATEWAY_TLS_CERT": pair.Cert, "GATEWAY_TLS_KEY": pair.Key}
}

func TestStatus_ReportsInvalidFilesUntilFixed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	good := tlsFiles(certtest.New(t, time.Now().Add(-time.Hour)))
	good["GATEWAY_JWT_SECRET_FILE"] = strings.Repeat("k", 32)
	good["GATEWAY_ADMIN_PASSWORD_FILE"] = strings.Repeat("p", 32)
	environ := writeFiles(t, dir, good)
	environ["GATEWAY_JWT_SECRET"] = ""
	g := startGateway(t, environ)

	operator := terminal{t: t, environ: writeFiles(t, t.TempDir(), good)}
	status := "status --admin " + g.admin.Addr().String()
	operator.fails(status, "GATEWAY_TLS_CERT expired at")

	broken := []string{"GATEWAY_TLS_KEY", "GATEWAY_JWT_SECRET_FILE", "GATEWAY_ADMIN_PASSWORD_FILE"}
	for _, setting := range broken {
		writeFiles(t, dir, map[string]string{setting: ""})
	}
	testkit.Eventually(t, "status names each refused file", func() bool {
		got := operator.run(strings.Fields(status)...).stdout
		return !slices.ContainsFunc(broken, func(setting string) bool { return !strings.Contains(got, setting+" was refused") })
	})

	writeFiles(t, dir, good)
	writeFiles(t, dir, tlsFiles(certtest.Valid(t)))
	testkit.Eventually(t, "status passes with valid files", func() bool { return operator.run(strings.Fields(status)...).err == nil })
}

func TestStatus_ReportsAnIssuersKeyFileAsRefused(t *testing.T) {
	t.Parallel()
	const keys = `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`
	dir := t.TempDir()
	path := writeFiles(t, dir, map[string]string{"keys.json": keys})["keys.json"]
	policy := "issuers: {login: {audience: api, project_claim: tid, jwks_file: '" + path + "'}}"
	g := startGateway(t, map[string]string{"GATEWAY_POLICY_FILE": writePolicy(t, policy)})

	wantCritical := func(when, want string) {
		t.Helper()
		g.Reload()
		testkit.Eventually(t, when+", the critical notices are "+want, func() bool {
			var notices []health.Notice
			g.getAdmin("/notices", &notices)

			var got []string
			for _, n := range notices {
				if n.Severity == health.Critical {
					got = append(got, n.Code+": "+n.Subject)
				}
			}
			return fmt.Sprint(got) == want
		})
	}

	writeFiles(t, dir, map[string]string{"keys.json": keys[:40]})
	wantCritical("with a truncated file", "[file_refused: jwks_file of issuer login]")

	writeFiles(t, dir, map[string]string{"keys.json": keys})
	wantCritical("with the whole file", "[]")

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	wantCritical("without the file", "[file_refused: jwks_file of issuer login]")

	// The gateway accepts an empty key set, so it doesn't fall back to the last good one.
	writeFiles(t, dir, map[string]string{"keys.json": `{"keys":[]}`})
	wantCritical("with all keys withdrawn", "[keys_unreadable: issuer login]")
}
