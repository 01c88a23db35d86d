//go:build !windows

package socket

import "syscall"

func portable(code syscall.Errno) syscall.Errno { return code }
