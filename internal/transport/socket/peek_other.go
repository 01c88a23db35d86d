//go:build !unix && !windows

package socket

// peekSocket can't inspect sockets on this platform, so a disconnect is detected only by reading or writing.
func peekSocket(uintptr) state { return silent }
