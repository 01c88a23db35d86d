package e2e

import (
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestCommandLine_PrintsUsageWithExpectedExitCode(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args string
		code int
	}{
		{"", 2}, {"sevre", 2}, {"key", 2}, {"serve --port 80", 2}, {"serve now", 2},
		{"help", 0}, {"help run", 0}, {"serve -h", 0}, {"run -h", 0}, {"key -h", 0}, {"version", 0}, {"--version", 0},
	} {
		r := harness.Call(t, nil, "", strings.Fields(c.args)...)
		if r.Code != c.code || !strings.Contains(r.Stdout+r.Stderr, "gateway") {
			t.Errorf("gateway %s: exit code %d, want %d: %s%s", c.args, r.Code, c.code, r.Stdout, r.Stderr)
		}
	}
}

func TestStart_ReportsAllInvalidSettings(t *testing.T) {
	t.Parallel()
	policy := harness.WriteFile(t, "policy.yaml", "default:\n  locks_per_minute: many\nprojects:\n  billing: {}\n")
	wrong := harness.Settings{
		"GATEWAY_ADDR":        "nowhere",
		"GATEWAY_STORE":       "mysql://root:correct-horse-battery@db/locks",
		"GATEWAY_JWT_SECRET":  "too-short-but-secret",
		"GATEWAY_POLICY_FILE": policy,
		"GATEWAY_PORT":        "8080",
	}
	for _, command := range []string{"serve", "check", "dev"} {
		r := harness.Call(t, wrong, "", command)
		r.WantError(t, append(slices.Collect(maps.Keys(wrong)), policy+":2", policy+":4")...)
		if strings.Contains(r.Stderr, "correct-horse-battery") || strings.Contains(r.Stderr, "too-short-but-secret") {
			t.Errorf("gateway %s printed a secret: %s", command, r.Stderr)
		}
	}
}

func TestStart_FailsIfAConfiguredResourceIsUnusable(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close() //nolint:errcheck // done
	running := harness.Start(t, nil)
	unread := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(unread, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		"GATEWAY_ADDR":                taken.Addr().String(),
		"GATEWAY_ADMIN_ADDR":          taken.Addr().String(),
		"GATEWAY_STORE":               running.Settings["GATEWAY_STORE"], // a file that is in use
		"GATEWAY_AUDIT_LOG":           unread,
		"GATEWAY_JWKS_FILE":           harness.WriteFile(t, "jwks.json", `{"keys":[{"kty":"EC"}]}`),
		"GATEWAY_TLS_CERT":            "missing.crt",
		"OTEL_EXPORTER_OTLP_ENDPOINT": "localhost:4318", // no scheme
	} {
		s := maps.Clone(running.Settings)
		s["GATEWAY_STORE"] = harness.BoltURL(t)
		s[name] = value
		harness.Call(t, s, "", "serve").WantError(t, name)
	}
	running.Client(t, uuid.New()).Read("key").Free()
}

func TestCheck(t *testing.T) {
	t.Parallel()
	s := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE_TIMEOUT": "20s"}
	for _, store := range []string{harness.BoltURL(t), redistest.Start(t).URL()} {
		s["GATEWAY_STORE"] = store
		if r := harness.Call(t, s, "", "check"); r.Code != 0 || r.Stderr != "" || !strings.Contains(r.Stdout, store) {
			t.Errorf("gateway check: got exit code %d, stdout %q, stderr %q; want success and the store's URL", r.Code, r.Stdout, r.Stderr)
		}
	}
	s["GATEWAY_STORE"] = harness.StartVolatileRedis(t).URL()
	if r := harness.Call(t, s, "", "check"); r.Code != 0 || !strings.Contains(r.Stderr, "acquires from other machines get 503") {
		t.Errorf("Redis without persistence: exit code %d, stderr %q; want a warning", r.Code, r.Stderr)
	}
	s["GATEWAY_STORE"] = "redis://127.0.0.1:1"
	s["GATEWAY_AUDIT_LOG"] = filepath.Join(t.TempDir(), "missing", "audit.log")
	harness.Call(t, s, "", "check").WantError(t, "GATEWAY_STORE", "127.0.0.1:1", "GATEWAY_AUDIT_LOG")
}

// createKey runs `gateway key create`.
func createKey(t *testing.T, s harness.Settings, args ...string) string {
	t.Helper()
	r := harness.Call(t, s, "", append([]string{"key", "create"}, args...)...)
	if r.Code != 0 || !strings.HasPrefix(r.Stderr, "Created ") || strings.Count(r.Stdout, "\n") != 1 {
		t.Fatalf("key create %q: exit code %d, stdout %q, stderr %q; want one new key", args, r.Code, r.Stdout, r.Stderr)
	}
	return strings.TrimSpace(r.Stdout)
}

func TestKeyCommands(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_JWT_ISSUER": "https://issuer.example", "GATEWAY_JWT_AUDIENCE": "locks"})
	project := uuid.NewString()
	for _, c := range []struct {
		args    string
		status  int
		inspect harness.Record
	}{
		{"--id key_7 --expires 24h", 200, harness.Record{
			"valid":            true,
			"kind":             "service_role",
			"project_id":       project,
			"key_id":           "key_7",
			"can_manage_locks": true,
		}},
		{"--permissions files.read", 403, harness.Record{"valid": true, "can_manage_locks": false}},
		{"--role anon", 403, harness.Record{"valid": true, "kind": "anon", "can_manage_locks": false}},
	} {
		key := createKey(t, g.Settings, append(strings.Fields(c.args), "--project", project)...)
		if r := g.ClientWith(t, key).Read("key"); r.Status != c.status {
			t.Errorf("key created with %s: got %v, want %d", c.args, r, c.status)
		}
		inspectKey(t, g.Settings, key).WantFields(t, c.inspect)
	}
	foreign := createKey(t, harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret()}, "--project", project)
	if got := inspectKey(t, g.Settings, foreign); got["valid"] != false || !strings.Contains(got.Text("reason"), "signature") {
		t.Errorf("inspecting a key signed with another secret: got %v, want an invalid signature", got)
	}
	harness.Call(t, g.Settings, "", "key", "create").WantError(t, "--project")
	harness.Call(t, nil, "", "key", "create", "--project", project).WantError(t, "GATEWAY_JWT_SECRET")
}

// inspectKey runs `gateway key inspect`, which reads the key from stdin.
func inspectKey(t *testing.T, s harness.Settings, key string, args ...string) (got harness.Record) {
	t.Helper()
	r := harness.Call(t, s, key+"\n", append([]string{"key", "inspect"}, args...)...)
	if err := json.Unmarshal([]byte(r.Stdout), &got); err != nil || (r.Code == 0) != (got["valid"] == true) {
		t.Fatalf("key inspect: exit code %d, %v, stdout %q, stderr %q; want JSON, and exit code 0 only for a valid key", r.Code, err, r.Stdout, r.Stderr)
	}
	return got
}

// runDev starts `gateway dev` and returns the commands it prints, as a shell script.
func runDev(t *testing.T, g *harness.Gateway, data string) (script string) {
	t.Helper()
	g.RunDev(data)
	testkit.Eventually(t, "gateway dev prints its quick start", func() bool {
		script = strings.Join(regexp.MustCompile(`(?m)^  .*\n`).FindAllString(g.Stdout.String(), -1), "")
		return strings.Contains(script, "sleep 30\n")
	})
	g.URL = regexp.MustCompile(`http://[^\s']+`).FindString(harness.ReadFile(t, filepath.Join(data, "env")))
	return script
}

func TestDev(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "new", "data")
	g := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""})
	script := strings.Replace(runDev(t, g, data), "sleep 30", "printenv LOCK_KEY", 1)
	out, err := exec.CommandContext(t.Context(), "bash", "-c", script).CombinedOutput() //nolint:gosec // as a user would
	if string(out) != "demo\n" {
		t.Errorf("running %s: got %s, %v, want \"demo\"", script, out, err)
	}

	c := g.ClientWith(t, createKey(t, nil, "--data", data, "--project", uuid.NewString()))
	l := c.Acquire("key", uuid.New(), 3600).Granted(201)
	g.Kill()
	if log := g.Stderr.String(); strings.Contains(log, "check the settings") {
		t.Errorf("gateway dev warns about its own defaults: %s", log)
	}
	runDev(t, g, data)
	c.Read("key").Shows(l)

	for _, name := range []string{"secret", "env"} {
		if info, err := os.Stat(filepath.Join(data, name)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("file %s: got mode %v, %v, want 0600", name, info.Mode(), err)
		}
	}
	secret := strings.TrimSpace(harness.ReadFile(t, filepath.Join(data, "secret")))
	if out := g.Stdout.String() + g.Stderr.String(); strings.Contains(out, secret) || strings.Contains(out, "eyJ") {
		t.Errorf("gateway dev printed a secret: %s", out)
	}

	g.Stop()
	g.Settings["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	runDev(t, g, data)
	if out := g.Stdout.String(); !strings.Contains(out, "GATEWAY_JWT_SECRET") {
		t.Errorf("gateway dev doesn't say that it uses the secret from the environment: %s", out)
	}
}

func TestDev_KeyShownInConsoleCannotManageRegistry(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	g := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""})
	runDev(t, g, data)

	env := harness.ReadFile(t, filepath.Join(data, "env"))
	g.AdminURL = "http://" + regexp.MustCompile(`GATEWAY_ADMIN_ADDR='?([\d.:]+)`).FindStringSubmatch(env)[1]
	_, page := g.AdminGet("/start")

	key := regexp.MustCompile(`sk-[\w.-]+`)
	g.ClientWith(t, key.FindString(env)).Do(harness.Get("/registry/projects")).Want(http.StatusOK, "")
	g.ClientWith(t, key.FindString(page)).Do(harness.Get("/registry/projects")).Want(http.StatusForbidden, "forbidden")
}

func TestDev_GatewaysWithSeparateStoresCanShareDataDirectory(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	runDev(t, harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": ""}), data)

	second := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": ""})
	runDev(t, second, data)
	testkit.Eventually(t, "the second gateway logs that it has no registry", func() bool {
		return strings.Contains(second.Stderr.String(), "this one has no registry")
	})
}
