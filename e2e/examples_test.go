package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// example is a program that is running in the folder examples.
type example struct {
	*exec.Cmd
	t   *testing.T
	out output
}

// startExample runs a shell command in the folder examples. It finds the gateway in its PATH.
func startExample(t *testing.T, c *client, database, command string) *example {
	t.Helper()
	newerNode, _ := filepath.Abs("../clients/js/node_modules/.bin")                 // if the system's is too old
	e := &example{Cmd: exec.CommandContext(t.Context(), "sh", "-c", command), t: t} //nolint:gosec // our own commands
	e.Dir = "../examples"
	e.Env = []string{
		"PATH=" + filepath.Dir(binary) + ":" + newerNode + ":" + os.Getenv("PATH"),
		"LOCKS_URL=" + c.gateway.public, "LOCKS_KEY=" + c.credential, "DATABASE_URL=" + database, exitAtOnce,
	}
	e.Stdout, e.Stderr = &e.out, &e.out
	if err := e.Start(); err != nil {
		t.Fatal(err)
	}
	return e
}

// wantSuccess waits until the program has ended, and returns what it has printed.
func (e *example) wantSuccess() string {
	e.t.Helper()
	if err := e.Wait(); err != nil {
		e.t.Errorf("%s: %v: %s", e, err, &e.out)
	}
	return e.out.String()
}

func (e *example) untilPrinted(text string, times int) {
	e.t.Helper()
	testkit.Eventually(e.t, fmt.Sprintf("a process prints %q %d times", text, times), func() bool {
		return strings.Count(e.out.String(), text) >= times
	})
}

func (e *example) send(s syscall.Signal) {
	e.t.Helper()
	if err := e.Process.Signal(s); err != nil {
		e.t.Error(err)
	}
	testkit.AwaitFreeze(e.t, e.Process.Pid, s)
}

// buildExample compiles a program from the folder examples.
func buildExample(t *testing.T, name string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), strings.TrimSuffix(filepath.Base(name), ".go"))
	args := slices.Concat([]string{"build"}, buildFlags(), []string{"-o", program, "./" + name})
	build := exec.CommandContext(t.Context(), "go", args...) //nolint:gosec // our own arguments
	build.Dir = "../examples"
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

// Users copy the examples without our go.work. Outside it, Go would compile the whole gateway once more, so only an
// example of the client is built, and the packages of the others are resolved.
func TestExamples_BuildOutsideAWorkspace(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"list", "-deps", "./..."}, {"build", "-o", os.DevNull, "./leader-election"}} {
		command := exec.CommandContext(t.Context(), "go", args...) //nolint:gosec // our own arguments
		command.Dir = "../examples"
		command.Env = append(os.Environ(), "GOWORK=off")

		var problems strings.Builder
		command.Stderr = &problems
		if err := command.Run(); err != nil {
			t.Errorf("%s, with GOWORK=off: %v: %s", command, err, &problems)
		}
	}
}

// installExample copies a JavaScript program to where it finds the client, as if npm had installed it.
func installExample(t *testing.T, program string) string {
	t.Helper()
	installed := writeFile(t, "main.mjs", contents(t, filepath.Join("../examples", program)))
	packages := filepath.Join(filepath.Dir(installed), "node_modules", "@project-locks")
	client, _ := filepath.Abs("../clients/js")
	if err := errors.Join(os.MkdirAll(packages, 0o700), os.Symlink(client, filepath.Join(packages, "client"))); err != nil {
		t.Fatal(err)
	}
	return installed
}

func TestExamples_NightlyJobRunsOnce(t *testing.T) {
	t.Parallel()
	c, said := start(t, nil).client(t, uuid.New()), ""
	lines := strings.Split(strings.TrimSpace(contents(t, "../examples/nightly-job/crontab")), "\n")
	_, job, _ := strings.Cut(lines[len(lines)-1], "* * *")
	// Cron passes on no variables of its own.
	job = "unset LOCKS_URL LOCKS_KEY; PATH=/missing;" + strings.NewReplacer(
		"/usr/local/bin", filepath.Dir(binary), "https://api.example.com", c.gateway.public, "/etc/locks/key", writeFile(t, "key", c.credential),
	).Replace(job)
	failing := startExample(t, c, "", strings.ReplaceAll(job, "report.sh", "false"))
	if err := failing.Wait(); err == nil || !strings.Contains(failing.out.String(), "exit code 1") {
		t.Errorf("after a failure, cron would see %v and mail %q", err, &failing.out)
	}
	job = strings.ReplaceAll(job, "report.sh", "echo writing the report")
	var machines []*example
	for _, command := range []string{job, job, buildExample(t, "nightly-job"), "node " + installExample(t, "nightly-job/main.js")} {
		machines = append(machines, startExample(t, c, "", command))
	}
	for _, m := range machines {
		said += m.wantSuccess()
	}
	if strings.Count(said, "writing the report") != 1 || strings.Contains(said, "nightly-report") {
		t.Errorf("the machines said %q", said)
	}
}

func TestExamples_TimerAndCronJobShareTheJob(t *testing.T) {
	t.Parallel()
	c, said := start(t, nil).client(t, uuid.New()), ""
	for file, command := range map[string]string{"nightly-report.service": `ExecStart=(.+)`, "cronjob.yaml": `command: \[(.+)\]`} {
		line := regexp.MustCompile(command).FindStringSubmatch(contents(t, "../examples/nightly-job/"+file))
		if line == nil {
			t.Fatalf("%s has no command", file)
		}
		job := strings.NewReplacer(",", "", "gateway", binary, "./report.sh", "echo writing the report").Replace(line[1])
		said += startExample(t, c, "", job).wantSuccess()
	}
	if strings.Count(said, "writing the report") != 1 {
		t.Errorf("the machines said %q, want one report", said)
	}
}

func TestExamples_DatabaseIsMigratedOnce(t *testing.T) {
	t.Parallel()
	c, database, said := start(t, nil).client(t, uuid.New()), pgtest.Start(t).URL(), ""
	var instances []*example
	for range 3 {
		instances = append(instances, startExample(t, c, database, "migration/entrypoint.sh echo serving"))
	}
	for _, i := range instances {
		said += i.wantSuccess()
	}
	if strings.Count(said, "serving\n") != 3 || strings.Count(said, "migrated:") != 2 || !strings.Contains(said, "migrated: 002-order-status\n") {
		t.Errorf("the instances said %q", said)
	}
}

func TestExamples_FencedWrite(t *testing.T) {
	t.Parallel()
	c, database := start(t, nil).client(t, uuid.New()), pgtest.Start(t).URL()
	for _, command := range []string{
		`psql "$DATABASE_URL" --file=fenced-write/schema.sql`,
		buildExample(t, "fenced-write"),
		"gateway run report:sales -- fenced-write/report.sh",
	} {
		startExample(t, c, database, command).wantSuccess()
	}
	late := startExample(t, c, database, "LOCK_FENCING_TOKEN=1 fenced-write/report.sh")
	if err := late.Wait(); err == nil || !strings.Contains(late.out.String(), "late write") {
		t.Errorf("a late write: %v, %s", err, &late.out)
	}
}

// TestExamples_LeaderElection does harm to a leader in Go and one in JavaScript. They stay the leader while
// the store or the gateway is away. Another takes over when their machine is asleep, or when they end.
func TestExamples_LeaderElection(t *testing.T) {
	t.Parallel()
	cases := together(t)
	defer cases.wait()
	for name, command := range map[string]string{
		"Go":         "exec " + buildExample(t, "leader-election"),
		"JavaScript": "exec node " + installExample(t, "leader-election/main.js"),
	} {
		cases.run(name, func(t *testing.T) {
			redis, project := redistest.Start(t), uuid.New()
			g := start(t, settings{
				"GATEWAY_ADDR": redistest.FreeAddr(t), "GATEWAY_STORE": redis.URL(), "GATEWAY_POLICY_FILE": unlimited(t, project),
			})
			c := g.client(t, project)
			first := startExample(t, c, "", command)
			first.untilPrinted("working", 1)
			second := startExample(t, c, "", command)
			leader := c.read("leader").granted(http.StatusOK)
			untilRenewed := func() {
				last := c.read("leader").granted(http.StatusOK).ExpiresAt
				testkit.Eventually(t, "the leader renews its lease", func() bool {
					return c.read("leader").granted(http.StatusOK).ExpiresAt.After(last)
				})
			}
			redis.Signal(t, syscall.SIGSTOP)
			time.Sleep(5 * time.Second) // the leader should have renewed meanwhile
			redis.Signal(t, syscall.SIGCONT)
			untilRenewed()
			g.kill()
			g.run()
			untilRenewed()
			if now := c.read("leader").granted(http.StatusOK); now.Token != leader.Token {
				t.Fatalf("the leader has lost the lock: %s", &first.out)
			}

			first.send(syscall.SIGSTOP)
			second.untilPrinted("the leader\n", 1)
			first.send(syscall.SIGCONT)
			first.untilPrinted("not the leader", 1)

			second.send(syscall.SIGTERM)
			second.wantSuccess() // it has released the lock
			first.untilPrinted("working", strings.Count(first.out.String(), "working")+1)
		})
	}
}
