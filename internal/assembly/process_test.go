package assembly_test

import (
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// hostOf returns a host whose gateway has the given configuration. It adds a store and the secret.
func hostOf(t *testing.T, config gateway.Config) *host {
	t.Helper()
	config.Store = newStore(t)
	config.Secret = secret
	config.Env = append(config.Env, "GATEWAY_STORE_TIMEOUT=30s")
	h := &host{t: t, Gateway: open(t, config), app: fiber.New(fiber.Config{DisableStartupMessage: true}), project: uuid.New()}

	var err error
	h.key, err = auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: h.project, KeyID: "worker", IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	return h
}

func TestLogger_BlockedLoggerDelaysNothing(t *testing.T) {
	t.Parallel()
	log := testkit.NewGatedLog()
	defer log.Open()
	file := writePolicy(t, "default: {requests_per_minute: 100}")

	var h *host
	testkit.Wait(t, func() {
		h = hostOf(t, gateway.Config{PolicyFile: file, AuditLog: &testkit.Log{}, Logger: slog.New(slog.NewTextHandler(log, nil))})
	}, "New to return")

	h.app.Use(h.Handler(), h.Guard()).Use("/v1", h.Handler()) // in this order, the first lock request logs a warning
	testkit.Wait(t, func() { h.send(http.StatusCreated, "POST /v1/locks/a/lease", ttl) }, "a lock request that logs")
	testkit.Receive(t, log.Blocked(), "the logger to block")

	must(t, os.WriteFile(file, []byte("unlisted_projects: allow\nprojects: {"+h.project.String()+": {revoked_keys: [worker]}}"), 0o600))
	testkit.Wait(t, h.Reload, "Reload to return")
	testkit.Eventually(t, "the revocation applies", func() bool {
		response, _ := h.send(0, "GET /", "")
		return response.StatusCode == http.StatusUnauthorized
	})
	testkit.Wait(t, func() { _ = h.Close() }, "Close to return")

	log.Open()
	testkit.Eventually(t, "the logger gets the warning", func() bool { return log.Count("a guard runs before Handler") == 1 })
}

func TestAudit_BrokenStdoutDoesNotKillApp(t *testing.T) {
	t.Parallel()
	if testkit.IsRerun() {
		log := &testkit.Log{}
		h := hostOf(t, gateway.Config{Logger: log.Logger(), Env: []string{"GATEWAY_SHUTDOWN_TIMEOUT=1s"}})
		h.app.Use(h.Handler())

		h.send(http.StatusCreated, "POST /locks/a/lease", ttl)
		testkit.Eventually(t, "the failed write is logged", func() bool { return log.Count("audit log can't be written") > 0 })
		h.send(http.StatusCreated, "POST /locks/b/lease", ttl)

		if signal.Ignored(syscall.SIGPIPE) {
			t.Error("SIGPIPE is ignored, which the app's child processes would inherit")
		}
		return
	}

	reader, stdout, err := os.Pipe()
	must(t, err)
	defer stdout.Close() //nolint:errcheck // nothing reads it
	must(t, reader.Close())

	child := testkit.Rerun(t)
	child.Stdout = stdout
	if err := child.Run(); err != nil {
		t.Errorf("an app whose stdout has no reader ended with %q, want it to keep serving locks and log the failed write", err)
	}
}

func TestNew_RefusesPrefork(t *testing.T) {
	t.Setenv("FIBER_PREFORK_CHILD", "1") // as Fiber does for its child processes

	_, err := gateway.New(gateway.Config{Store: newStore(t), Secret: secret})
	if err == nil || !strings.Contains(err.Error(), "Prefork: not supported, because") {
		t.Errorf("New in a child process of Prefork: got error %v, want a refusal with the reason", err)
	}
}
