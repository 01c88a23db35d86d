package testkit

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// InMountNamespace reruns the calling test in a child process with a private mount namespace. It returns true in the
// child and false in the parent. It skips the test if the user lacks permission to mount.
func InMountNamespace(t *testing.T) bool {
	t.Helper()
	const marker = "IN_MOUNT_NAMESPACE"
	if os.Getenv(marker) != "" {
		return true
	}
	if err := exec.CommandContext(t.Context(), "unshare", "--mount", "true").Run(); err != nil {
		t.Skip("mounting needs root:", err)
	}

	again := exec.CommandContext(t.Context(), "unshare", "--mount", os.Args[0], "-test.run=^"+t.Name()+"$") //nolint:gosec // this test
	again.Env = append(os.Environ(), marker+"=1")
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// Mount bind-mounts a file or directory at target until the test ends, like a container volume. Call it only if
// [InMountNamespace] returned true.
func Mount(t *testing.T, source, target string) {
	t.Helper()
	if err := syscall.Mount(source, target, "", syscall.MS_BIND, ""); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if err := syscall.Unmount(target, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
}
