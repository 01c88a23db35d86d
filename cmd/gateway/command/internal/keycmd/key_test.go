package keycmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/internal/testkit"
)

// writeDevSecret creates a data directory with a secret, as gateway dev does.
func writeDevSecret(t *testing.T, data string) {
	t.Helper()
	if err := os.Mkdir(data, 0o700); err != nil {
		t.Fatal(err)
	}
	clitest.WriteFiles(t, data, map[string]string{devdata.SecretName: "b1946ac92492d2347c6235b4d2611184\n"})
}

func TestKeyCreate_SaysWhichSecretItIgnores(t *testing.T) {
	data := t.TempDir() + "/data"
	writeDevSecret(t, data)
	for _, test := range []struct{ name, value, want string }{
		{"GATEWAY_JWT_SECRET", strings.Repeat("k", 32), "warning: GATEWAY_JWT_SECRET is ignored"},
		{"GATEWAY_JWT_SECRET_FILE", "/etc/gateway/secret", "warning: GATEWAY_JWT_SECRET_FILE is ignored"},
		{"GATEWAY_JWT_SECRET_FILE", data + "/./" + devdata.SecretName, "sk-"},
	} {
		got := clitest.Printed(t, app, map[string]string{test.name: test.value}, "", "key", "create", "--data", data, "--project", devdata.Project.String())
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("key create with %s=%s: got %q, want prefix %q", test.name, test.value, got, test.want)
		}
	}
}

func TestKeyCommands_TolerateMessyInputAndWarnAboutPermissionTypos(t *testing.T) {
	data := t.TempDir() + "/data"
	writeDevSecret(t, data)
	environ := devdata.WithDefaults(map[string]string{"GATEWAY_JWT_SECRET": `""`, "GATEWAY_STORE": " "}, data)
	clitest.WantTexts(t, environ["GATEWAY_STORE"], data)
	create := func(permissions string) string {
		return clitest.Printed(t, app, environ, "", "key", "create", "--project", devdata.Project.String()+"\r", "--expires", "90d", "--permissions", permissions)
	}
	for _, typo := range []string{"lock.manage", "locks:manage", "locks.*", "[locks.manage]"} {
		clitest.WantTexts(t, create(typo), "did you mean locks.manage?")
	}
	key, _, _ := strings.Cut(create("users.manage, locks.manage"), " ")
	if !strings.HasPrefix(key, "sk-") {
		t.Errorf("key create with valid permissions: output starts with %q, want a key and no warning", key)
	}
	saved := testkit.SavedForms("Bearer " + key + "\n")["UTF-16LE"]
	clitest.WantTexts(t, clitest.Printed(t, app, environ, saved, "key", "inspect"), `"can_manage_locks": true`, "expires_at")
}

func TestKeyCreate_GrantsOnlyLocksByDefault(t *testing.T) {
	secret := strings.Repeat("k", 32)
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{[]byte(secret)}})
	if err != nil {
		t.Fatal(err)
	}

	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"GATEWAY_JWT_SECRET": secret}}
	for flags, want := range map[string][]string{
		"":                     {"locks.manage"},
		"--permissions orders": {"orders"},
		"--permissions *":      {"*"},
		"--permissions=":       nil,
		"--role authenticated": nil,
	} {
		p, err := verifier.Verify(s.Word("key create --project " + cli.ExampleProject + " " + flags))
		if err != nil || !slices.Equal(p.Permissions, want) {
			t.Errorf("key create %s: got permissions %q and error %v, want %q", flags, p.Permissions, err, want)
		}
	}
}

func TestKeyCreate_DescribesTheNewKey(t *testing.T) {
	environ := map[string]string{
		"GATEWAY_JWT_SECRET":  strings.Repeat("k", 32),
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "projects: {"+cli.ExampleProject+": {name: shop}}"),
	}
	for args, want := range map[string]string{
		"--project shop --id k1": `Created a service-role key with the id "k1" for project shop (` + cli.ExampleProject +
			"). It has the permission locks.manage. It never expires.",
		"--project shop --permissions *":                         "It has all permissions except registry.manage and registry.reports.",
		"--project shop --expires 12m":                           "It expires in 12 minutes, at 20",
		"--project shop --expires 2w":                            "It expires in 14 days",
		"--project shop --expires 2999-01-01":                    "at 2999-01-01 00:00:00 UTC.",
		"--project shop --role anon":                             "It has no permissions.",
		"--project shop --permissions=":                          "It has no permissions.",
		"--project shop --role authenticated":                    "It expires in 60 minutes",
		"--role platform --id p":                                 `Created a platform token with the id "p". It`,
		"--project shop --permissions orders --permissions a,b":  "only the last value is used",
		"--project shop --permissions files --permissions a,b":   "It has the permissions a, b.",
		"--project shop --permissions orders":                    "It has the permission orders.",
		"--project shp":                                          `use "shop" or a UUID`,
		"--project shop --expires 2020-01-01":                    "would have already expired",
		"--project shop --expires 0y":                            "would have already expired",
		"--project shop --expires 1500ms":                        "use whole seconds",
		"--project shop --expires 1.5y":                          "use a lifetime like",
		"--project shop --expires 0001-01-01 --id not-unlimited": "use a lifetime like",
	} {
		var stdout, stderr testkit.Log
		err := app.Run(t.Context(), cli.Env{Environ: environ, Stdout: &stdout, Stderr: &stderr}, strings.Fields("key create "+args))
		clitest.WantTexts(t, fmt.Sprint(args, ": ", err, &stderr), want)

		if printedOnlyTheKey := len(strings.Fields(stdout.String())) == 1; printedOnlyTheKey != (err == nil) {
			t.Errorf("key create %s: got stdout %q and error %v, want either just the key or an error", args, &stdout, err)
		}
	}
}

func TestParseExpiry(t *testing.T) {
	now := time.Date(2026, time.August, 31, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"12m":                    "2026-08-31 12:12:00",
		"90d":                    "2026-11-29 12:00:00",
		"2w":                     "2026-09-14 12:00:00",
		"6mo":                    "2027-02-28 12:00:00",
		"12mo":                   "2027-08-31 12:00:00",
		"1y":                     "2027-08-31 12:00:00",
		"2027-06-30":             "2027-06-30 00:00:00",
		"2027-06-30T12:00+02:00": "2027-06-30 10:00:00",
		"0":                      "0001-01-01 00:00:00",
	} {
		if got, err := parseExpiry(text, now); err != nil || got.UTC().Format(time.DateTime) != want {
			t.Errorf("parseExpiry(%q): got %v, %v; want %s", text, got, err, want)
		}
	}

	for _, text := range []string{"", "90", "6 months", "2027-02-30", "today", "1y6mo"} {
		if got, err := parseExpiry(text, now); err == nil {
			t.Errorf("parseExpiry(%q): got %v, want an error", text, got)
		}
	}
}

func TestKeyCommands_PointToTheExistingSecret(t *testing.T) {
	t.Chdir(t.TempDir())
	writeDevSecret(t, "gateway-data") // must not be used without --data

	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{}}
	for _, line := range []string{"key create --project " + cli.ExampleProject, "key inspect"} {
		s.FailsWithout("openssl", line, "--data gateway-data")
		s.With("GATEWAY_ADDR", "a:b:c").FailsWithout("openssl", line, "--data gateway-data")
		s.With("GATEWAY_JWT_SECERT", "x").FailsWithout("openssl", line, "did you mean GATEWAY_JWT_SECRET?", "--data gateway-data")
		s.With("GATEWAY_JWT_SECRET", "short").Fails(line, "only 5 bytes")
	}
}

func TestKeyCommands_SuggestAJWKSOnlyForVerifying(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("policy.yaml", []byte("routes: {/a: {auth: required}}"), 0o600); err != nil {
		t.Fatal(err)
	}

	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"GATEWAY_POLICY_FILE": "policy.yaml"}}
	s.Fails("key inspect", "GATEWAY_JWKS_FILE or GATEWAY_JWKS_URL")
	s.Fails("policy explain --path /a --credential -", "GATEWAY_JWKS_FILE or GATEWAY_JWKS_URL")
	s.FailsWithout("GATEWAY_JWKS", "key create --project "+cli.ExampleProject, "secret isn't set")
}

func TestKeyCreate_AsksForPolicyFileToResolveProjectName(t *testing.T) {
	g, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": ""})
	check := func(s clitest.Terminal) {
		t.Helper()
		s.FailsWithout("the policy file has", "key create --project shop", "set GATEWAY_POLICY_FILE", "UUID")
	}

	check(s.With("GATEWAY_REGISTRY", "").With("GATEWAY_REGISTRY_MANAGERS", ""))
	check(s) // the gateway has the registry's file open
	g.ShutDown()
	check(s)
}

func TestKeyCreate_WarnsIfThePolicyRefusesTheKey(t *testing.T) {
	const listed, suspended, unlisted = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a12", "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a13"
	const partlySuspended = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a14"
	file := clitest.WritePolicy(t, "unlisted_projects: deny\nprojects: {"+listed+": {revoked_keys: [old]}, "+
		suspended+": {suspended: fully}, "+partlySuspended+": {suspended: partly}}")
	for _, test := range []struct {
		name                           string
		project, id, registry, warning string
	}{
		{name: "listed project", project: listed, id: "new"},
		{name: "revoked key ID", project: listed, id: "old", warning: "revoked_keys"},
		{name: "suspended project", project: suspended, id: "new", warning: "is suspended"},
		{name: "partly suspended project", project: partlySuspended, id: "new", warning: "403 for locks"},
		{name: "unlisted project", project: unlisted, id: "new", warning: "doesn't list"},
		{name: "unlisted project with a registry", project: unlisted, id: "new", registry: "bolt://" + t.TempDir() + "/registry.db"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var out testkit.Log
			env := cli.Env{Stdout: &out, Stderr: &out, Environ: map[string]string{
				"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_POLICY_FILE": file, "GATEWAY_REGISTRY": test.registry,
			}}
			err := app.Run(t.Context(), env, []string{"key", "create", "--project", test.project, "--id", test.id})
			if err != nil || strings.Contains(out.String(), "warning:") != (test.warning != "") {
				t.Errorf("key create: got error %v, want success and warning %q\n%s", err, test.warning, &out)
			}
			clitest.WantTexts(t, out.String(), test.warning)
		})
	}
}

func TestKeyInspect_FailsForARefusedCredential(t *testing.T) {
	var out bytes.Buffer
	err := app.Run(t.Context(), cli.Env{
		Environ: map[string]string{"GATEWAY_JWT_SECRET": strings.Repeat("k", 32)}, Stdin: strings.NewReader("sk-wrong"), Stdout: &out, Stderr: io.Discard,
	}, []string{"key", "inspect"})
	if !errors.Is(err, cli.ExitCode(1)) || !strings.Contains(out.String(), `"valid": false`) {
		t.Errorf("inspecting an invalid key: got error %v, want exit code 1 and valid set to false:\n%s", err, &out)
	}
}

func TestKeyInspect_AcceptsExampleClaimsFromTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../../docs/keys.md")
	block := regexp.MustCompile("(?s)```json\n(.*?)```").FindSubmatch(page)
	if block == nil {
		t.Fatalf("docs/keys.md has no JSON block: %v", err)
	}

	var claims jwt.MapClaims
	if err := json.Unmarshal(block[1], &claims); err != nil {
		t.Fatal(err)
	}
	secret := strings.Repeat("k", 32)
	key, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(secret))
	if err != nil {
		t.Fatal(err)
	}

	clitest.Terminal{T: t, App: app, Environ: map[string]string{"GATEWAY_JWT_SECRET": secret}, Stdin: key}.Succeeds("key inspect", "worker-1", "orders")
}
