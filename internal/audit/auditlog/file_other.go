//go:build !unix

package auditlog

import "io"

// isDeleted always returns false on this system: an open file can't be deleted.
func isDeleted(io.Writer) bool { return false }
