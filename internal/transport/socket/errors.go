package socket

import (
	"errors"
	"slices"
	"syscall"
)

// IsError reports whether a network error matches one of the given codes. Use it instead of errors.Is, which never
// matches codes such as syscall.ECONNRESET on Windows. Each code needs an entry in errors_windows.go.
func IsError(err error, codes ...syscall.Errno) bool {
	code, hasCode := errors.AsType[syscall.Errno](err)
	return hasCode && slices.Contains(codes, portable(code))
}
