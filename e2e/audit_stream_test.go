package e2e

import (
	"os"
	"syscall"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// Under systemd, a service's stdout is a socket, which can't be opened by path.
func TestAuditLog_StdoutAndStderrPathsWorkWithSockets(t *testing.T) {
	t.Parallel()
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	journal, stream := os.NewFile(uintptr(ends[0]), "journal"), os.NewFile(uintptr(ends[1]), "stream")
	t.Cleanup(func() { _, _ = journal.Close(), stream.Close() })

	for _, path := range []string{"/dev/stdout", "/dev/stderr", "/proc/self/fd/1"} {
		check := harness.Command(t, harness.New(t, harness.Settings{"GATEWAY_AUDIT_LOG": path}).Settings, "check")
		check.Stdout = stream
		check.Stderr = stream
		if err := check.Run(); err != nil {
			t.Errorf("gateway check with GATEWAY_AUDIT_LOG=%s failed: %v", path, err)
		}
	}
}
