// Package deploy tests that the deployment files are consistent with what the gateway accepts.
package deploy

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/testkit"
)

// read returns the contents of a file, given its path from the repository root.
func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func readYAML[T any](t *testing.T, path string) (document T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, path)), &document); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return document
}

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// run returns the output of a program that must succeed.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput() //nolint:gosec // our own arguments
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// deployment holds the environment, policy and shutdown grace period that a deployment gives the gateway.
type deployment struct {
	environment map[string]string
	policy      string
	grace       time.Duration
}

// variables returns the GATEWAY_ assignments that start a line after the prefix pattern, such as a unit's Environment=.
func variables(text, prefix string) map[string]string {
	found := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^`+prefix+`(GATEWAY_\w+)=(\S*)`).FindAllStringSubmatch(text, -1) {
		found[m[1]] = m[2]
	}
	return found
}

func systemd(t *testing.T, prefix string) deployment {
	t.Helper()
	unit := read(t, "deploy/systemd/gateway.service")
	stop := regexp.MustCompile(`(?m)^TimeoutStopSec=(\w+)$`).FindStringSubmatch(unit)
	if stop == nil {
		t.Fatal("the unit has no TimeoutStopSec")
	}
	grace, err := time.ParseDuration(stop[1])
	if err != nil {
		t.Fatal(err)
	}
	return deployment{
		environment: variables(unit+read(t, "deploy/systemd/gateway.env"), prefix),
		policy:      packagedPolicy(t),
		grace:       grace,
	}
}

type secretManifest struct {
	StringData map[string]string `yaml:"stringData"`
}

func kubernetes(t *testing.T) deployment {
	t.Helper()
	pod := readYAML[struct {
		Spec struct {
			Template struct {
				Spec struct {
					Grace      int `yaml:"terminationGracePeriodSeconds"`
					Containers []struct {
						Env []struct{ Name, Value string }
					}
				}
			}
		}
	}](t, "deploy/kubernetes/gateway.yaml").Spec.Template.Spec
	environment := map[string]string{}
	for _, v := range pod.Containers[0].Env {
		environment[v.Name] = v.Value
	}
	environment["GATEWAY_STORE"] = readYAML[secretManifest](t, "deploy/kubernetes/secret.example.yaml").StringData["store-url"]
	return deployment{
		environment: environment,
		policy:      readYAML[struct{ Data map[string]string }](t, "deploy/kubernetes/policy.yaml").Data["policy.yaml"],
		grace:       time.Duration(pod.Grace) * time.Second,
	}
}

func compose(t *testing.T) deployment {
	t.Helper()
	gateway := readYAML[struct {
		Services map[string]struct {
			Environment map[string]string
			Grace       time.Duration `yaml:"stop_grace_period"`
		}
	}](t, "deploy/compose.yaml").Services["gateway"]
	return deployment{gateway.Environment, read(t, "deploy/policy/policy.yaml"), gateway.Grace}
}

// docker returns the deployment that results from starting the image with the manual's docker run command.
func docker(t *testing.T) deployment {
	t.Helper()
	environment := variables(read(t, "Dockerfile"), "ENV ")
	for _, flag := range regexp.MustCompile(`(?m)(?:^ENV \S+|--env) (GATEWAY_\w+)=(\S+)`).FindAllStringSubmatch(read(t, "Dockerfile")+read(t, "docs/deploying.md"), -1) {
		environment[flag[1]] = flag[2]
	}
	return deployment{environment, "{}", 10 * time.Second} // Docker's default stop timeout
}

func TestDeployments_HaveValidSettings(t *testing.T) {
	for name, d := range map[string]deployment{
		"Kubernetes":                     kubernetes(t),
		"Compose":                        compose(t),
		"systemd":                        systemd(t, "(?:Environment=)?"),
		"systemd, all lines uncommented": systemd(t, "(?:#|Environment=)?"),
		"Dockerfile":                     docker(t),
	} {
		t.Run(name, func(t *testing.T) {
			if len(d.environment) == 0 || d.policy == "" {
				t.Fatalf("settings or policy not found: %+v", d)
			}
			environment := maps.Clone(d.environment)
			delete(environment, "GATEWAY_JWT_SECRET")
			delete(environment, "GATEWAY_ADMIN_PASSWORD")
			environment["GATEWAY_JWT_SECRET_FILE"] = writeFile(t, "jwt-secret", strings.Repeat("secret", 8))
			environment["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml", d.policy)
			if environment["GATEWAY_ADMIN_PASSWORD_FILE"] != "" {
				environment["GATEWAY_ADMIN_PASSWORD_FILE"] = writeFile(t, "admin-password", strings.Repeat("password", 4))
			}
			settings, err := configs.Load(environment)
			if err != nil {
				t.Fatal(err)
			}
			if warnings := ineffective.All(settings); len(warnings) > 0 {
				t.Errorf("gateway check --strict would fail: %q", warnings)
			}
			if environment["GATEWAY_STORE"] == "" {
				t.Error("GATEWAY_STORE isn't set, so the gateway wouldn't start")
			}

			const finalWrites = 2 * time.Second // to abort the remaining requests and write their usage to a healthy store
			if longest := settings.ShutdownDelay + settings.ShutdownTimeout + finalWrites; longest > d.grace {
				t.Errorf("the gateway is killed after %v, but a shutdown may take %v", d.grace, longest)
			}
		})
	}
}

func TestDockerfile_ChoosesNoStore(t *testing.T) {
	if line := regexp.MustCompile(`(?m)^[^#\n]*GATEWAY_STORE\b.*`).FindString(read(t, "Dockerfile")); line != "" {
		t.Errorf("the Dockerfile has %q, want no store, because each container would grant the same locks", line)
	}
}

// Docker forwards a published port from another address, so the console needs a password even on the same machine.
func TestCompose_QuickStartSetsTheSecretAndTheAdminPassword(t *testing.T) {
	command := regexp.MustCompile(`\(umask 077 .* > \.env\)`).FindString(read(t, "docs/quickstart.md"))
	if command == "" || !strings.Contains(read(t, "deploy/compose.yaml"), command) {
		t.Fatalf("the quick start creates .env with %q, want the command in compose.yaml's comment", command)
	}

	written := variables(run(t, "sh", "-c", `cd "$0" && `+command+" && cat .env", t.TempDir()), "")
	for _, name := range []string{"GATEWAY_JWT_SECRET", "GATEWAY_ADMIN_PASSWORD"} {
		if passed := compose(t).environment[name]; written[name] == "" || !strings.HasPrefix(passed, "${"+name+":") {
			t.Errorf("%s: .env has %q and Compose passes %q, want a value and a reference to it", name, written[name], passed)
		}
	}
	if written["GATEWAY_JWT_SECRET"] == written["GATEWAY_ADMIN_PASSWORD"] {
		t.Error(".env has the same value for the secret and the password, want different ones")
	}
}

func TestCompose_RequiresKeyAndRateLimitsExampleProject(t *testing.T) {
	p, err := policy.Parse("policy.yaml", []byte(compose(t).policy))
	if err != nil {
		t.Fatal(err)
	}

	if routes := p.Routes(); len(routes) != 0 {
		t.Errorf("the routes are %+v, want none, so that every path needs a key: the port is open on every interface", routes)
	}
	if got := compose(t).environment["GATEWAY_PROXY_AUTH"]; got != "" {
		t.Errorf("GATEWAY_PROXY_AUTH is %q, want the default, so that no path is public", got)
	}
	if limit := p.Project(p.IDs()[0]).RequestsPerMinute; limit == 0 || limit > 100 {
		t.Errorf("the example project has requests_per_minute: %d, want a limit of at most 100, so that it's easy to hit", limit)
	}
}

func TestExampleSecret_IsRejected(t *testing.T) {
	secret := readYAML[secretManifest](t, "deploy/kubernetes/secret.example.yaml").StringData["jwt-secret"]
	_, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret})
	if secret == "" || err == nil || !strings.Contains(err.Error(), "GATEWAY_JWT_SECRET") {
		t.Errorf("loading the example secret %q: got %v, want an error about GATEWAY_JWT_SECRET", secret, err)
	}
}

func TestUnit_PassesSystemdAnalyze(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("systemd only exists for Linux")
	}
	analyze := testkit.Program(t, "systemd-analyze")

	unit := strings.Replace(read(t, "deploy/systemd/gateway.service"), "/usr/local/bin/gateway", "/bin/true", 1) // systemd-analyze requires the program to exist
	if out := run(t, analyze, "verify", writeFile(t, "gateway.service", unit)); out != "" {
		t.Error(out)
	}

	const job = "../examples/nightly-job/nightly-report"
	if out := run(t, analyze, "verify", job+".service", job+".timer"); out != "" {
		t.Error(out)
	}
}

func TestUnit_ReportsFailedStartAndKeepsRestarting(t *testing.T) {
	lines := strings.Split(read(t, "deploy/systemd/gateway.service"), "\n")
	for _, want := range []string{"Type=notify", "Restart=on-failure", "StartLimitIntervalSec=0"} {
		if !slices.Contains(lines, want) {
			t.Errorf("the unit lacks %s", want)
		}
	}
}

func TestUnit_StopsBeforeALocalStore(t *testing.T) {
	after := regexp.MustCompile(`(?m)^After=.*$`).FindAllString(read(t, "deploy/systemd/gateway.service"), -1)
	for _, store := range []string{"redis-server.service", "valkey-server.service", "postgresql.service"} {
		if !strings.Contains(strings.Join(after, " "), store) {
			t.Errorf("the unit has %q, so %s may stop before the gateway has saved its latest usage", after, store)
		}
	}
}

func TestUnit_FreshInstallListensOnlyOnLoopback(t *testing.T) {
	environment := systemd(t, "(?:Environment=)?").environment
	if address, isSet := environment["GATEWAY_ADDR"]; isSet {
		t.Errorf("GATEWAY_ADDR is %s, want it unset, so that GATEWAY_DOMAINS can change its default", address)
	}

	settings, err := configs.LoadStore(environment)
	if err != nil || !strings.HasPrefix(settings.Addr, "127.0.0.1:") || !strings.HasPrefix(settings.AdminAddr, "127.0.0.1:") {
		t.Errorf("the service listens on %q and %q (%v), want loopback", settings.Addr, settings.AdminAddr, err)
	}
}

func TestUnit_RaisesJournalRateLimitForAuditLog(t *testing.T) {
	limit := regexp.MustCompile(`(?m)^LogRateLimitIntervalSec=(.+)\nLogRateLimitBurst=(.+)$`).FindStringSubmatch(read(t, "deploy/systemd/gateway.service"))
	if limit == nil {
		t.Fatal("the unit doesn't override the journal's default rate limit")
	}
	interval, _ := time.ParseDuration(limit[1])
	burst, _ := strconv.ParseFloat(limit[2], 64)
	if interval == 0 || burst/interval.Seconds() < 1e7 { // in a unit, 0 selects the default
		t.Errorf("the journal rate limit is low enough for a gateway to reach:\n%s", limit[0])
	}
}

func TestAlerts_PassPromtool(t *testing.T) {
	promtool := testkit.Program(t, "promtool", "../.tools/bin")
	run(t, promtool, "test", "rules", "prometheus/alerts_test.yaml")
}
