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

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestUsage(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args string
		code int
	}{
		{"", 2}, {"sevre", 2}, {"key", 2}, {"serve --port 80", 2}, {"serve now", 2},
		{"help", 0}, {"help run", 0}, {"serve -h", 0}, {"run -h", 0}, {"key -h", 0}, {"version", 0}, {"--version", 0},
	} {
		r := call(t, nil, "", strings.Fields(c.args)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, "gateway") {
			t.Errorf("gateway %s: exit code %d, want %d: %s%s", c.args, r.code, c.code, r.stdout, r.stderr)
		}
	}
}

func TestStart_ReportsAllInvalidSettings(t *testing.T) {
	t.Parallel()
	policy := writeFile(t, "policy.yaml", "default:\n  locks_per_minute: many\nprojects:\n  billing: {}\n")
	wrong := settings{
		"GATEWAY_ADDR":        "nowhere",
		"GATEWAY_STORE":       "mysql://root:correct-horse-battery@db/locks",
		"GATEWAY_JWT_SECRET":  "too-short-but-secret",
		"GATEWAY_POLICY_FILE": policy,
		"GATEWAY_PORT":        "8080",
	}
	for _, command := range []string{"serve", "check", "dev"} {
		r := call(t, wrong, "", command)
		r.wantError(t, append(slices.Collect(maps.Keys(wrong)), policy+":2", policy+":4")...)
		if strings.Contains(r.stderr, "correct-horse-battery") || strings.Contains(r.stderr, "too-short-but-secret") {
			t.Errorf("%s shows a secret: %s", command, r.stderr)
		}
	}
}

func TestStart_FailsIfSomethingIsUnavailable(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close() //nolint:errcheck // done
	running := start(t, nil)
	unread := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(unread, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		"GATEWAY_ADDR":                taken.Addr().String(),
		"GATEWAY_ADMIN_ADDR":          taken.Addr().String(),
		"GATEWAY_STORE":               running.settings["GATEWAY_STORE"], // a file that is in use
		"GATEWAY_AUDIT_LOG":           unread,
		"GATEWAY_JWKS_FILE":           writeFile(t, "jwks.json", `{"keys":[{"kty":"EC"}]}`),
		"GATEWAY_TLS_CERT":            "missing.crt",
		"OTEL_EXPORTER_OTLP_ENDPOINT": "localhost:4318", // no scheme
	} {
		s := maps.Clone(running.settings)
		s["GATEWAY_STORE"] = boltURL(t)
		s[name] = value
		call(t, s, "", "serve").wantError(t, name)
	}
	running.client(t, uuid.New()).read("key").free()
}

func TestCheck(t *testing.T) {
	t.Parallel()
	s := settings{"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE_TIMEOUT": "20s"}
	for _, store := range []string{boltURL(t), redistest.Start(t).URL()} {
		s["GATEWAY_STORE"] = store
		if r := call(t, s, "", "check"); r.code != 0 || r.stderr != "" || !strings.Contains(r.stdout, store) {
			t.Errorf("exit code %d, stdout %q, stderr %q; want no error, and the store", r.code, r.stdout, r.stderr)
		}
	}
	s["GATEWAY_STORE"] = startRedis(t).URL()
	if r := call(t, s, "", "check"); r.code != 0 || !strings.Contains(r.stderr, "appendonly") {
		t.Errorf("Redis without persistence: exit code %d, stderr %q; want a warning", r.code, r.stderr)
	}
	s["GATEWAY_STORE"] = "redis://127.0.0.1:1"
	s["GATEWAY_AUDIT_LOG"] = filepath.Join(t.TempDir(), "missing", "audit.log")
	call(t, s, "", "check").wantError(t, "GATEWAY_STORE", "127.0.0.1:1", "GATEWAY_AUDIT_LOG")
}

// createKey runs `gateway key create`.
func createKey(t *testing.T, s settings, args ...string) string {
	t.Helper()
	r := call(t, s, "", append([]string{"key", "create"}, args...)...)
	if r.code != 0 || !strings.HasPrefix(r.stderr, "Created ") || strings.Count(r.stdout, "\n") != 1 {
		t.Fatalf("key create %q: exit code %d, stdout %q, stderr %q", args, r.code, r.stdout, r.stderr)
	}
	return strings.TrimSpace(r.stdout)
}

func TestKeyCommands(t *testing.T) {
	t.Parallel()
	g := start(t, settings{"GATEWAY_JWT_ISSUER": "https://issuer.example", "GATEWAY_JWT_AUDIENCE": "locks"})
	project := uuid.NewString()
	for _, c := range []struct {
		args    string
		status  int
		inspect record
	}{
		{"--id key_7 --expires 24h", 200, record{"valid": true, "kind": "service_role", "project_id": project, "key_id": "key_7", "can_manage_locks": true}},
		{"--permissions files.read", 403, record{"valid": true, "can_manage_locks": false}},
		{"--role anon", 403, record{"valid": true, "kind": "anon", "can_manage_locks": false}},
	} {
		key := createKey(t, g.settings, append(strings.Fields(c.args), "--project", project)...)
		if r := g.clientWith(t, key).read("key"); r.status != c.status {
			t.Errorf("key with %s: %v, want %d", c.args, r, c.status)
		}
		inspectKey(t, g.settings, key).wantMembers(t, c.inspect)
	}
	foreign := createKey(t, settings{"GATEWAY_JWT_SECRET": newSecret()}, "--project", project)
	if got := inspectKey(t, g.settings, foreign); got["valid"] != false || !strings.Contains(got.text("reason"), "signature") {
		t.Errorf("inspect of a foreign key: %v", got)
	}
	call(t, g.settings, "", "key", "create").wantError(t, "--project")
	call(t, nil, "", "key", "create", "--project", project).wantError(t, "GATEWAY_JWT_SECRET")
}

// inspectKey runs `gateway key inspect`, which reads the key from stdin.
func inspectKey(t *testing.T, s settings, key string, args ...string) (got record) {
	t.Helper()
	r := call(t, s, key+"\n", append([]string{"key", "inspect"}, args...)...)
	if err := json.Unmarshal([]byte(r.stdout), &got); err != nil || (r.code == 0) != (got["valid"] == true) {
		t.Fatalf("key inspect: exit code %d, %v, stdout %q, stderr %q", r.code, err, r.stdout, r.stderr)
	}
	return got
}

// runDev starts `gateway dev` and returns the commands it prints, as a shell script.
func (g *gateway) runDev(t *testing.T, data string) (script string) {
	t.Helper()
	g.launch(process(t, g.settings, g.command...))
	testkit.Eventually(t, "gateway dev prints its quick start", func() bool {
		script = strings.Join(regexp.MustCompile(`(?m)^  .*\n`).FindAllString(g.stdout.String(), -1), "")
		return strings.Contains(script, "sleep 30\n")
	})
	g.public = regexp.MustCompile(`http://[^\s']+`).FindString(contents(t, filepath.Join(data, "env")))
	return script
}

func TestDev(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "new", "data")
	g := command(t, settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""}, "dev", "--data", data)
	script := strings.Replace(g.runDev(t, data), "sleep 30", "printenv LOCK_KEY", 1)
	out, err := exec.CommandContext(t.Context(), "bash", "-c", script).CombinedOutput() //nolint:gosec // as a user would
	if string(out) != "demo\n" {
		t.Errorf("%s prints %s, %v", script, out, err)
	}

	c := g.clientWith(t, createKey(t, nil, "--data", data, "--project", uuid.NewString()))
	l := c.acquire("key", uuid.New(), 3600).granted(201)
	g.kill()
	if log := g.stderr.String(); strings.Contains(log, "check the settings") {
		t.Errorf("gateway dev warns about its own defaults: %s", log)
	}
	g.runDev(t, data)
	c.read("key").shows(l)

	for _, name := range []string{"secret", "env"} {
		if info, err := os.Stat(filepath.Join(data, name)); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s has the mode %v, %v", name, info.Mode(), err)
		}
	}
	if out := g.stdout.String() + g.stderr.String(); strings.Contains(out, strings.TrimSpace(contents(t, filepath.Join(data, "secret")))) || strings.Contains(out, "eyJ") {
		t.Errorf("gateway dev shows a secret: %s", out)
	}

	g.stop()
	g.settings["GATEWAY_JWT_SECRET"] = newSecret()
	g.runDev(t, data)
	if out := g.stdout.String(); !strings.Contains(out, "GATEWAY_JWT_SECRET") {
		t.Errorf("gateway dev doesn't say that it uses the secret from the environment: %s", out)
	}
}

func TestDev_KeyInTheConsoleDoesNotManageTheRegistry(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	g := command(t, settings{"GATEWAY_JWT_SECRET": "", "GATEWAY_STORE": ""}, "dev", "--data", data)
	g.runDev(t, data)

	env := contents(t, filepath.Join(data, "env"))
	g.admin = "http://" + regexp.MustCompile(`GATEWAY_ADMIN_ADDR='?([\d.:]+)`).FindStringSubmatch(env)[1]
	_, page := g.adminGet("/start")

	key := regexp.MustCompile(`sk-[\w.-]+`)
	g.clientWith(t, key.FindString(env)).do(get("/registry/projects")).want(http.StatusOK, "")
	g.clientWith(t, key.FindString(page)).do(get("/registry/projects")).want(http.StatusForbidden, "forbidden")
}

func TestDev_TwoGatewaysWithOtherStoresShareAFolder(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	command(t, settings{"GATEWAY_JWT_SECRET": ""}, "dev", "--data", data).runDev(t, data)

	second := command(t, settings{"GATEWAY_JWT_SECRET": ""}, "dev", "--data", data)
	second.runDev(t, data)
	testkit.Eventually(t, "the second one says that it has no registry", func() bool {
		return strings.Contains(second.stderr.String(), "this one has no registry")
	})
}
