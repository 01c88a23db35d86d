package systemd

import (
	"fmt"
	"os"
	"syscall"
)

// IsJournal reports whether file is the stream identified by JOURNAL_STREAM. Checking that the variable is set isn't
// enough, because a service's children inherit it even if their output is redirected.
func IsJournal(file *os.File, journalStream string) bool {
	info, err := file.Stat()
	if err != nil {
		return false
	}

	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && journalStream == fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
}
