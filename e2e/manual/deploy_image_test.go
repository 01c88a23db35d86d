package manual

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

	"github.com/project-locks/gateway/e2e/internal/harness"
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

	g := harness.New(t, nil)
	g.Settings["GATEWAY_STORE"] = "bolt://gateway-data/locks.db" // as in the manual's docker run command
	inImage := func(cmd *exec.Cmd) {
		cmd.Path, cmd.Dir = "/gateway", "/data"
		cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: root, Credential: &syscall.Credential{Uid: user, Gid: user}}
	}
	g.Run(inImage)
	g.Client(t, uuid.New()).Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)

	check := harness.Command(t, harness.Settings{"GATEWAY_ADMIN_ADDR": strings.TrimPrefix(g.AdminURL, "http://127.0.0.1")})
	inImage(check)
	check.Args = healthcheck(t)
	check.Path = check.Args[0]
	if out, err := check.CombinedOutput(); err != nil {
		t.Errorf("the image's HEALTHCHECK %q: got %v, %s; want it to pass", check.Args, err, out)
	}
}

// healthcheck returns the Dockerfile's command, which has to be in exec form because the image has no shell.
func healthcheck(t *testing.T) (command []string) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^HEALTHCHECK .*CMD (\[.*)$`).FindStringSubmatch(harness.ReadFile(t, "../../Dockerfile"))
	if line == nil || json.Unmarshal([]byte(line[1]), &command) != nil {
		t.Fatal("the Dockerfile has no HEALTHCHECK in exec form")
	}
	return command
}

func buildLikeDockerfile(t *testing.T, output string) {
	t.Helper()
	build := regexp.MustCompile(`(?m)^RUN (.* go build .*)$`).FindStringSubmatch(harness.ReadFile(t, "../../Dockerfile"))
	if build == nil {
		t.Fatal("the Dockerfile has no RUN line with go build")
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", strings.Replace(build[1], "/out/gateway", output, 1)) //nolint:gosec // from our Dockerfile
	cmd.Dir = "../.."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("the Dockerfile's build command failed: %v\n%s", err, out)
	}
}
