package testkit

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// InMountNamespace reruns the calling test in a child process with a private mount namespace. It returns true in the
// child and false in the parent. It skips the test if the user may not create one.
func InMountNamespace(t *testing.T) bool {
	t.Helper()
	return inNamespaces(t, "--mount")
}

// InNetworkNamespace is like [InMountNamespace], but the child also has a private network with only a loopback interface.
func InNetworkNamespace(t *testing.T) bool {
	t.Helper()
	if !inNamespaces(t, "--mount", "--net") {
		return false
	}

	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	loopback, _ := unix.NewIfreq("lo") // fails only for a long name
	loopback.SetUint16(unix.IFF_UP)
	if err := errors.Join(unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback), unix.Close(socket)); err != nil {
		t.Fatal("starting the loopback interface:", err)
	}
	return true
}

// inNamespaces reruns the calling test under unshare with the given flags, and reports whether the caller is the child.
func inNamespaces(t *testing.T, flags ...string) bool {
	t.Helper()
	const marker = "IN_TEST_NAMESPACES"
	if os.Getenv(marker) != "" {
		return true
	}
	if _, err := exec.LookPath("unshare"); err != nil {
		Lacks(t, "unshare, from util-linux")
	}
	if os.Geteuid() != 0 {
		flags = append(flags, "--map-root-user")
	}
	unshare := func(command ...string) *exec.Cmd {
		return exec.CommandContext(t.Context(), "unshare", slices.Concat(flags, command)...) //nolint:gosec // this test
	}
	if out, err := unshare("true").CombinedOutput(); err != nil {
		t.Skipf("this system doesn't let the user create namespaces: %v: %s", err, out)
	}

	again := unshare(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), marker+"=1")
	out, err := again.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name()+" ")) { // a skipped test also exits with 0
		t.Errorf("the test didn't pass in its namespace (error: %v):\n%s", err, out)
	}
	return false
}

// Mount bind-mounts a file or directory at target until the test ends, like a container volume. Call it only if
// [InMountNamespace] or [InNetworkNamespace] returned true.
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
