package checkcmd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

func TestStatus_ReportsInvalidFilesUntilFixed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	good := clitest.TLSFiles(certtest.New(t, time.Now().Add(-time.Hour)))
	good["GATEWAY_JWT_SECRET_FILE"] = strings.Repeat("k", 32)
	good["GATEWAY_ADMIN_PASSWORD_FILE"] = strings.Repeat("p", 32)
	environ := clitest.WriteFiles(t, dir, good)
	environ["GATEWAY_JWT_SECRET"] = ""
	g := clitest.StartGateway(t, environ)

	operator := clitest.Terminal{T: t, App: app, Environ: clitest.WriteFiles(t, t.TempDir(), good)}
	status := "status --admin " + g.AdminListener.Addr().String()
	operator.Fails(status, "GATEWAY_TLS_CERT expired at")

	broken := []string{"GATEWAY_TLS_KEY", "GATEWAY_JWT_SECRET_FILE", "GATEWAY_ADMIN_PASSWORD_FILE"}
	for _, setting := range broken {
		clitest.WriteFiles(t, dir, map[string]string{setting: ""})
	}
	testkit.Eventually(t, "status names each refused file", func() bool {
		got := operator.Run(strings.Fields(status)...).Stdout
		return !slices.ContainsFunc(broken, func(setting string) bool { return !strings.Contains(got, setting+" was refused") })
	})

	clitest.WriteFiles(t, dir, good)
	clitest.WriteFiles(t, dir, clitest.TLSFiles(certtest.Valid(t)))
	testkit.Eventually(t, "status passes with valid files", func() bool { return operator.Run(strings.Fields(status)...).Err == nil })
}

func TestStatus_ReportsANoteAddedToThePasswordFile(t *testing.T) {
	t.Parallel()
	const setting, password = "GATEWAY_ADMIN_PASSWORD_FILE", "4kP0qZb+Yw1mXo7RrT9aUc3LsE2dHf"
	dir := t.TempDir()
	g := clitest.StartGateway(t, clitest.WriteFiles(t, dir, map[string]string{setting: password}))
	operator := clitest.Terminal{T: t, App: app, Environ: map[string]string{"GATEWAY_ADMIN_PASSWORD": password}}

	clitest.WriteFiles(t, dir, map[string]string{setting: "Rotated in March\n" + password})
	g.Reload()
	testkit.Eventually(t, "status names the line", func() bool {
		got := operator.Run("status", "--admin", g.AdminListener.Addr().String())
		return got.Err != nil && strings.Contains(got.Stdout, setting+": line 1")
	})
}

func TestStatus_ReportsAnIssuersKeyFileAsRefused(t *testing.T) {
	t.Parallel()
	const keys = `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`
	dir := t.TempDir()
	path := clitest.WriteFiles(t, dir, map[string]string{"keys.json": keys})["keys.json"]
	policy := "issuers: {login: {audience: api, project_claim: tid, jwks_file: '" + path + "'}}"
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, policy)})

	wantCritical := func(when, want string) {
		t.Helper()
		g.Reload()
		testkit.Eventually(t, when+", the critical notices are "+want, func() bool {
			var notices []health.Notice
			g.GetAdmin("/notices", &notices)

			var got []string
			for _, n := range notices {
				if n.Severity == health.Critical {
					got = append(got, n.Code+": "+n.Subject)
				}
			}
			return fmt.Sprint(got) == want
		})
	}

	clitest.WriteFiles(t, dir, map[string]string{"keys.json": keys[:40]})
	wantCritical("with a truncated file", "[file_refused: jwks_file of issuer login]")

	clitest.WriteFiles(t, dir, map[string]string{"keys.json": keys})
	wantCritical("with the whole file", "[]")

	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	wantCritical("without the file", "[file_refused: jwks_file of issuer login]")

	// The gateway accepts an empty key set, so it doesn't fall back to the last good one.
	clitest.WriteFiles(t, dir, map[string]string{"keys.json": `{"keys":[]}`})
	wantCritical("with all keys withdrawn", "[keys_unreadable: issuer login]")
}
