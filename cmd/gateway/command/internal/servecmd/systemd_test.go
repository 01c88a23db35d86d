package servecmd_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

func TestServe_NotifiesSystemdOfReadinessOrStartupError(t *testing.T) {
	t.Chdir(t.TempDir()) // an absolute path would be too long for a socket
	t.Setenv("NOTIFY_SOCKET", "notify")
	systemd, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "notify"})
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close() //nolint:errcheck // the test only reads from it
	receive := func(wait time.Duration) string {
		message := make([]byte, 8<<10)
		_ = systemd.SetReadDeadline(time.Now().Add(wait))
		n, _ := systemd.Read(message)
		return string(message[:max(n, 0)])
	}
	env := cli.Env{Stdout: io.Discard, Stderr: io.Discard, Environ: map[string]string{
		"GATEWAY_JWT_SECRET": strings.Repeat("secret", 8), "GATEWAY_ADDR": "127.0.0.1:0",
		"GATEWAY_STORE": "bolt://locks.db",
	}}

	env.Environ["GATEWAY_ADMIN_ADDR"] = clitest.StartGateway(t, nil).AdminListener.Addr().String()
	err = app.Run(t.Context(), env, []string{"serve"})
	if got := receive(time.Minute); err == nil || got != "STATUS="+err.Error() {
		t.Fatalf("with a port that is in use: got %v and the message %q, want that error as the status", err, got)
	}

	invalid := env
	invalid.Environ = map[string]string{}
	for i := range 100 {
		invalid.Environ[fmt.Sprint("GATEWAY_WRONG_", i)] = "x"
	}
	err = app.Run(t.Context(), invalid, []string{"serve"})
	status := receive(time.Minute)
	isJoined := strings.Contains(status, "; GATEWAY_WRONG_1: unknown setting") && !strings.Contains(status, "\n")
	if !isJoined || len(status) >= 4096 {
		t.Errorf("after %.100q, the message has %d bytes: %q; want the errors in one line of under 4 KiB", err, len(status), status)
	}

	env.Environ["GATEWAY_ADMIN_ADDR"] = "127.0.0.1:0"
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- app.Run(ctx, env, []string{"serve"}) }()
	got := receive(time.Minute)
	stop()
	if err := <-ended; err != nil || got != "READY=1" {
		t.Errorf("with valid settings: got error %v and message %q, want READY=1", err, got)
	}
}
