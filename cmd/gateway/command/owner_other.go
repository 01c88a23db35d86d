//go:build !unix

package command

import "io/fs"

// isOwn always returns true on this system, whose files have no Unix owner.
func isOwn(fs.FileInfo) bool { return true }

// isShared always returns false on this system.
func isShared(fs.FileInfo) bool { return false }
