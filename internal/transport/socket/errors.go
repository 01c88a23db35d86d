package socket

import (
	"errors"
	"slices"
	"syscall"
)

// IsError reports whether a network error has one of these codes. Use it instead of errors.Is, which never matches a code
// like syscall.ECONNRESET on Windows. A code needs a row in errors_windows.go.
func IsError(err error, codes ...syscall.Errno) bool {
	code, hasCode := errors.AsType[syscall.Errno](err)
	return hasCode && slices.Contains(codes, portable(code))
}
