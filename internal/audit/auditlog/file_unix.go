//go:build unix

package auditlog

import (
	"io"
	"os"
	"syscall"
)

// isDeleted reports whether out is an unlinked file, in which case anything written to it is lost.
func isDeleted(out io.Writer) bool {
	file, ok := out.(*os.File)
	if !ok {
		return false
	}

	info, err := file.Stat()
	if err != nil {
		return false // the write will fail too
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && stat.Nlink == 0
}
