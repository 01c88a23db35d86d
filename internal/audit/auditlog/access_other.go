//go:build !linux

package auditlog

import "os"

// copyAccess does nothing on this system, so the new file stays private.
func copyAccess(_, _ *os.File) error { return nil }
