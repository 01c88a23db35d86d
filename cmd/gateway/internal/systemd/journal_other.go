//go:build !linux

package systemd

import "os"

// IsJournal always returns false because the journal exists only on Linux.
func IsJournal(*os.File, string) bool { return false }
