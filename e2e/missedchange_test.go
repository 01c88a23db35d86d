package e2e

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
)

// startWithOwnFiles starts a gateway with an empty policy file and a secret file that has no trailing newline.
func startWithOwnFiles(t *testing.T, store, secret string) *harness.Gateway {
	t.Helper()
	return harness.Start(t, harness.Settings{
		"GATEWAY_STORE": store, "GATEWAY_JWT_SECRET": "",
		"GATEWAY_JWT_SECRET_FILE": harness.WriteFile(t, "secret", secret),
		"GATEWAY_POLICY_FILE":     harness.WriteFile(t, "policy.yaml", "projects: {}"),
	})
}

func reloadWith(t *testing.T, g *harness.Gateway, setting, text string) {
	t.Helper()
	harness.Rewrite(t, g.Settings[setting], text)
	g.Signal(syscall.SIGHUP)
}

// untilCodes waits until the notices of the given severity have exactly the wanted codes, ignoring warnings about
// settings.
func untilCodes(t *testing.T, g *harness.Gateway, severity health.Severity, want ...string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("the %s notices %q", severity, want), func() bool {
		notices := slices.DeleteFunc(g.Notices(severity), func(n health.Notice) bool { return n.Code == health.SettingWarning.Code })
		return slices.EqualFunc(notices, want, func(n health.Notice, code string) bool { return n.Code == code })
	})
}

func TestStatus_ReportsGatewayThatMissedAChange(t *testing.T) {
	t.Parallel()
	store := harness.StartRedis(t).URL()
	old := harness.NewSecret()
	a := startWithOwnFiles(t, store, old)
	b := startWithOwnFiles(t, store, old)

	secret := harness.NewSecret()
	policy := fmt.Sprintf("projects: {%s: {revoked_keys: [leaked]}}", uuid.New())
	reloadWith(t, a, "GATEWAY_POLICY_FILE", policy)
	reloadWith(t, a, "GATEWAY_JWT_SECRET_FILE", secret)
	untilCodes(t, a, health.Warning, "revocations_differ", "signing_keys_differ", "policies_differ")
	fixture.KeyRows(t, a)["leaked"].WantFields(t, harness.Record{"revoked": true, "revocation_unconfirmed": true})

	reloadWith(t, b, "GATEWAY_POLICY_FILE", policy)
	reloadWith(t, b, "GATEWAY_JWT_SECRET_FILE", secret)
	untilCodes(t, a, health.Warning)
	if table := fixture.KeyList(t, a); !strings.Contains(table, "revoked, but never used") {
		t.Errorf("key list after both gateways got the change: %s; want a confirmed revocation", table)
	}
}

func TestStatus_DoesNotCountAKeyThatEveryGatewayRefuses(t *testing.T) {
	t.Parallel()
	store, secret := harness.StartRedis(t).URL(), harness.NewSecret()
	a := startWithOwnFiles(t, store, secret)
	reloadWith(t, a, "GATEWAY_POLICY_FILE", fmt.Sprintf("projects: {%s: {revoked_keys: [leaked]}}", uuid.New()))
	testkit.Eventually(t, "the first gateway loads the revocation", func() bool { return strings.Contains(fixture.KeyList(t, a), "leaked") })
	a.UntilAdmin(t, "/readyz", "") // which first writes the key to the store

	startWithOwnFiles(t, store, secret) // its file lacks the key
	untilCodes(t, a, health.Warning, "policies_differ")
	if table := fixture.KeyList(t, a); !strings.Contains(table, "revoked, but never used") {
		t.Errorf("key list while only the store tells the other gateway: %s; want a confirmed revocation", table)
	}
}

func TestStatus_ReportsSecretFileMistakesUntilFixed(t *testing.T) {
	t.Parallel()
	const setting = "GATEWAY_JWT_SECRET_FILE"
	old := harness.NewSecret()
	_, publicKeys := fixture.NewKeySet(t)

	g := startWithOwnFiles(t, harness.BoltURL(t), old)
	client := g.ClientWith(t, createKey(t, g.Settings, "--project", uuid.NewString()))

	reloadWith(t, g, setting, publicKeys)
	untilCodes(t, g, health.Critical, "file_refused")
	client.Read("job").Free()

	reloadWith(t, g, setting, old+harness.NewSecret()+"\n")
	untilCodes(t, g, health.Critical, "secrets_joined")
	client.Read("job").Free()

	reloadWith(t, g, setting, "Production signing secret, rotated in March\n"+old)
	untilCodes(t, g, health.Critical, "secret_guessable")
	client.Read("job").Free()

	// The manual's command has to work on a file with no trailing newline.
	harness.Rewrite(t, g.Settings[setting], old)
	section := fixture.PageSection(t, harness.RepoPath("docs/keys.md"), "Replace the secret")
	_, command, _ := strings.Cut(harness.ReadFile(t, section), "```sh\n")
	command, _, _ = strings.Cut(command, "```")
	harness.RunShell(t, command, setting+"="+g.Settings[setting])
	if lines := strings.Fields(harness.ReadFile(t, g.Settings[setting])); len(lines) != 2 {
		t.Errorf("after %q, the file has %d secrets, want 2", command, len(lines))
	}

	g.Signal(syscall.SIGHUP)
	untilCodes(t, g, health.Critical)
	client.Read("job").Free()
}
