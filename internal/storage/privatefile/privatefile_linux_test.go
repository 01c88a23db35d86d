package privatefile

import (
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// withFailingCalls runs f on a thread on which the given system calls fail with errno.
func withFailingCalls(t *testing.T, calls []uint32, errno syscall.Errno, f func()) {
	t.Helper()
	filter := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}} // loads the number of the call
	for _, call := range calls {
		filter = append(filter,
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: call, Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(errno)}) //nolint:gosec // a small number
	}
	filter = append(filter, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW})
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]} //nolint:gosec // a short list

	done := make(chan error)
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked, so that no other goroutine gets the filter
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			done <- err
			return
		}

		//nolint:gosec // the call takes a pointer
		if _, _, err := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program))); err != 0 {
			done <- err
			return
		}
		f()
	}()

	if err := <-done; err != nil {
		t.Fatalf("installing a seccomp filter: %v", err)
	}
}

func TestWrite_NeedsNeitherChmodNorSync(t *testing.T) {
	for name, c := range map[string]struct {
		calls []uint32
		errno syscall.Errno
	}{
		"chmod is refused, as on SMB": {calls: []uint32{unix.SYS_FCHMOD, unix.SYS_FCHMODAT}, errno: unix.EPERM},
		"fsync is unsupported":        {calls: []uint32{unix.SYS_FSYNC}, errno: unix.EINVAL},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "file")
			withFailingCalls(t, c.calls, c.errno, func() { wantWritten(t, path) })
		})
	}
}

func TestWrite_FailedSyncLeavesTheOldFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	wantWritten(t, path)

	withFailingCalls(t, []uint32{unix.SYS_FSYNC}, unix.EIO, func() {
		if err := Write(path, []byte("newer")); err == nil {
			t.Error("Write on a failing disk: got no error, want one")
		}
	})

	wantSecret(t, path)
	if files, err := filepath.Glob(filepath.Join(filepath.Dir(path), "*")); len(files) != 1 {
		t.Errorf("after a failed Write: got the files %q, %v, want only the old one", files, err)
	}
}
