package auditlog

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Linux stores a file's access control list (ACL) in an extended attribute.
const (
	aclAttribute     = "system.posix_acl_access"
	maxAttributeSize = 64 << 10
)

// copyAccess gives a file the group, group permissions and ACL of another. It stops at the first failure, because the
// mode alone could admit the wrong group. It never makes the file world-readable, even if an archived log was.
func copyAccess(to, from *os.File) error {
	info, err := from.Stat()
	if err != nil || info.Mode()&0o070 == 0 { // the mode also shows what an ACL grants
		return err
	}
	created, err := to.Stat()
	if err != nil {
		return err
	}
	if groupOf(created) != groupOf(info) { // the systemd unit forbids chown, so don't call it needlessly
		if err := to.Chown(-1, groupOf(info)); err != nil {
			return err
		}
	}

	acl, err := readACL(from)
	if err != nil {
		return err
	}
	if acl != nil {
		if err := unix.Fsetxattr(int(to.Fd()), aclAttribute, acl, 0); err != nil {
			return os.NewSyscallError("fsetxattr", err)
		}
	}
	return to.Chmod(0o600 | info.Mode()&0o070)
}

func groupOf(info os.FileInfo) int {
	return int(info.Sys().(*syscall.Stat_t).Gid) //nolint:errcheck // always this type on Linux
}

// readACL returns nil if the file has no ACL.
func readACL(file *os.File) ([]byte, error) {
	raw, err := file.SyscallConn() // unlike Fd, this is safe during a concurrent Close
	if err != nil {
		return nil, err
	}

	acl := make([]byte, maxAttributeSize)
	var size int
	if closed := raw.Control(func(fd uintptr) { size, err = unix.Fgetxattr(int(fd), aclAttribute, acl) }); closed != nil {
		return nil, closed
	}

	switch {
	case errors.Is(err, unix.ENODATA), errors.Is(err, unix.ENOTSUP):
		return nil, nil
	case err != nil:
		return nil, os.NewSyscallError("fgetxattr", err)
	}
	return acl[:size], nil
}
