package e2e

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"
)

// TestImage_NeedsOnlyTheBinary runs the gateway as its image does: built by the
// Dockerfile's command, with an empty file system and an unprivileged user.
func TestImage_NeedsOnlyTheBinary(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("chroot needs root")
	}
	t.Parallel()
	const user = 65532
	root := t.TempDir()
	buildLikeDockerfile(t, filepath.Join(root, "gateway"))
	data := filepath.Join(root, "data")
	if err := os.Mkdir(data, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(data, user, user); err != nil {
		t.Fatal(err)
	}

	g := command(t, nil, "serve")
	delete(g.settings, "GATEWAY_STORE") // by default a file in the working directory
	cmd := process(t, g.settings, g.command...)
	cmd.Path, cmd.Dir = "/gateway", "/data"
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: user, Gid: user}}
	g.launch(cmd)
	g.untilServing()
	g.client(t, uuid.New()).acquire("key", uuid.New(), 60).granted(http.StatusCreated)

	check := process(t, settings{"GATEWAY_ADMIN_ADDR": strings.TrimPrefix(g.admin, "http://127.0.0.1")})
	check.Args = healthcheck(t)
	check.Path = check.Args[0]
	check.Dir = cmd.Dir
	check.SysProcAttr = cmd.SysProcAttr
	if out, err := check.CombinedOutput(); err != nil {
		t.Errorf("the image's HEALTHCHECK %q: got %v, %s; want it to pass", check.Args, err, out)
	}
}

// healthcheck returns the Dockerfile's command, which has to be in exec form because the image has no shell.
func healthcheck(t *testing.T) (command []string) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^HEALTHCHECK .*CMD (\[.*)$`).FindStringSubmatch(contents(t, "../Dockerfile"))
	if line == nil || json.Unmarshal([]byte(line[1]), &command) != nil {
		t.Fatal("the Dockerfile has no HEALTHCHECK in exec form")
	}
	return command
}

func buildLikeDockerfile(t *testing.T, output string) {
	t.Helper()
	build := regexp.MustCompile(`(?m)^RUN (.* go build .*)$`).FindStringSubmatch(contents(t, "../Dockerfile"))
	if build == nil {
		t.Fatal("the Dockerfile builds nothing")
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", strings.Replace(build[1], "/out/gateway", output, 1)) //nolint:gosec // from our Dockerfile
	cmd.Dir = ".."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
